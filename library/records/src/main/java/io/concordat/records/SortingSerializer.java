package io.concordat.records;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.type.WritableTypeId;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.std.MapSerializer;
import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sorts a set or a map before Jackson writes it: by the natural order if there is one, and then by the encoded bytes.
 * The comparator of a sorted collection is not used, because equal collections may have different ones.
 */
final class SortingSerializer extends ContainerSerializer<Object> implements ContextualSerializer {
    private static final long serialVersionUID = 1L;
    private static final Comparator<@Nullable Object> NO_ORDER = Comparator.comparingInt(any -> 0);

    private final JavaType type;
    private final transient JsonSerializer<Object> standard;
    private final Form form;
    private final @Nullable JavaType component;

    @SuppressWarnings("unchecked") // The standard serializers take any collection, or any map.
    SortingSerializer(JavaType type, JsonSerializer<?> standard, Form form, @Nullable JavaType component) {
        super(type);
        this.type = type;
        this.standard = (JsonSerializer<Object>) standard;
        this.form = form;
        this.component = component;
    }

    @Override
    public void serialize(Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
        if (value instanceof Map<?, ?> map) {
            standard.serialize(sorted(map, out, provider), out, provider);
            return;
        }
        if (!(value instanceof Set<?> set)) {
            standard.serialize(value, out, provider);
            return;
        }
        List<@Nullable Object> elements = new ArrayList<>(set);
        // A component that is declared as a LinkedHashSet keeps its order, as a list does.
        if (!declares(LinkedHashSet.class)) {
            elements.sort(order(elements, Collections::singletonList, out, provider));
        }
        if (form == Form.EXPLICIT) {
            CanonicalGenerator.of(out).writeTag(ListOrSetDeserializer.SET_TAG);
        }
        standard.serialize(elements, out, provider);
    }

    @Override
    public void serializeWithType(Object value, JsonGenerator out, SerializerProvider provider, TypeSerializer types)
            throws IOException {
        // With a scalar token Jackson writes only the name, and leaves the array to this class.
        JsonToken shape = value instanceof Map ? JsonToken.START_OBJECT : JsonToken.VALUE_EMBEDDED_OBJECT;
        WritableTypeId id = types.writeTypePrefix(out, types.typeId(value, shape));
        if (value instanceof Map<?, ?> map) {
            MapSerializer.class.cast(standard).serializeWithoutTypeInfo(sorted(map, out, provider), out, provider);
        } else {
            serialize(value, out, provider);
        }
        types.writeTypeSuffix(out, id);
    }

    /** Jackson keeps the order of a sorted map only. */
    private Map<?, ?> sorted(Map<?, ?> map, JsonGenerator out, SerializerProvider provider) throws IOException {
        List<@Nullable Object> keys = new ArrayList<>(map.keySet());
        if (keys.contains(null)) {
            throw JsonMappingException.from(out, "a map with null as a key");
        }
        Function<@Nullable Object, Object> alone = key -> copy(map, Collections.singletonList(key), NO_ORDER);
        return copy(map, keys, order(keys, alone, out, provider));
    }

    private static Map<?, ?> copy(Map<?, ?> map, List<?> keys, Comparator<@Nullable Object> order) {
        Map<Object, @Nullable Object> copy = new TreeMap<>(order);
        keys.forEach(key -> copy.put(key, map.get(key)));
        return copy;
    }

    /** {@code alone} makes a container with one element, so that annotations for the elements apply to it. */
    private Comparator<@Nullable Object> order(
            List<?> elements, Function<@Nullable Object, Object> alone, JsonGenerator out, SerializerProvider provider)
            throws IOException {
        if (elements.size() < 2) {
            return NO_ORDER;
        }
        boolean natural = haveNaturalOrder(elements);
        Comparator<@Nullable Object> first = natural ? SortingSerializer::compareNaturally : NO_ORDER;
        if (natural && withoutTies(elements, first)) {
            return first;
        }
        CanonicalGenerator whole = CanonicalGenerator.of(out);
        IdentityHashMap<@Nullable Object, Bytes> bytes = whole.sortKeys(type);
        for (Object element : elements) {
            if (!bytes.containsKey(element)) {
                CanonicalGenerator part = whole.forPart();
                standard.serialize(alone.apply(element), part, fresh(provider, part));
                bytes.put(element, part.finish());
            }
        }
        return first.thenComparing(element -> Objects.requireNonNull(bytes.get(element)));
    }

    /** A provider writes an object with {@code @JsonIdentityInfo} in full only once. */
    private static SerializerProvider fresh(SerializerProvider provider, JsonGenerator part) {
        return part.getCodec() instanceof ObjectMapper mapper ? mapper.getSerializerProviderInstance() : provider;
    }

    /** The decimals 1.0 and 1.00 differ, but neither is less than the other. */
    private static boolean withoutTies(List<?> elements, Comparator<@Nullable Object> order) {
        Set<Object> distinct = new TreeSet<>(order);
        return elements.get(0) instanceof String || elements.stream().allMatch(distinct::add);
    }

    /** A user's {@code compareTo} may fail on null components, so a plain set does not call it. */
    private boolean haveNaturalOrder(List<?> elements) {
        if (!(elements.get(0) instanceof Comparable<?> first)) {
            return false;
        }
        Class<?> kind = Classes.declared(first.getClass());
        return (kind.isEnum() || Classes.inJdk(kind) || type.isMapLikeType() || declares(SortedSet.class))
                && elements.stream().allMatch(each -> each != null && Classes.declared(each.getClass()) == kind);
    }

    @SuppressWarnings("unchecked") // Both are of one comparable class.
    static int compareNaturally(@Nullable Object a, @Nullable Object b) {
        return ((Comparable<Object>) Objects.requireNonNull(a)).compareTo(b);
    }

    /** Whether the component declares this set as a {@code kind}; {@link #type} may have the class of the value. */
    private boolean declares(Class<?> kind) {
        for (JavaType each = component; each != null; each = each.getContentType()) {
            if (each.isTypeOrSubTypeOf(kind) && each.getContentType().equals(type.getContentType())) {
                return true;
            }
        }
        return false;
    }

    @Override
    public JsonSerializer<?> createContextual(SerializerProvider provider, @Nullable BeanProperty property)
            throws JsonMappingException {
        return new SortingSerializer(
                type,
                provider.handleSecondaryContextualization(standard, property),
                form,
                property == null ? null : property.getType());
    }

    @Override
    protected ContainerSerializer<?> _withValueTypeSerializer(TypeSerializer types) {
        return standard instanceof ContainerSerializer<?> container
                ? new SortingSerializer(type, container.withValueTypeSerializer(types), form, component)
                : this;
    }

    @Override
    public boolean isEmpty(SerializerProvider provider, Object value) {
        return standard.isEmpty(provider, value);
    }

    @Override
    public boolean hasSingleElement(Object value) {
        return (value instanceof Map<?, ?> map ? map.size() : ((Collection<?>) value).size()) == 1;
    }

    @Override
    public JavaType getContentType() {
        return type.getContentType();
    }

    @Override
    public @Nullable JsonSerializer<?> getContentSerializer() {
        return standard instanceof ContainerSerializer<?> container ? container.getContentSerializer() : null;
    }
}
