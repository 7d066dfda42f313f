package io.concordat.records;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerFactory;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.impl.StringCollectionSerializer;
import com.fasterxml.jackson.databind.ser.std.CollectionSerializer;
import com.fasterxml.jackson.databind.ser.std.EnumSetSerializer;
import com.fasterxml.jackson.databind.ser.std.MapSerializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives sets and maps one order in every JVM, in the bytes and after decoding. */
final class SetsAndMaps extends SimpleModule {
    private static final long serialVersionUID = 1L;

    /**
     * The hash codes of these types follow from their values. Their hash tables stay hash tables: a command in an
     * existing log may iterate over one, and must find the order that it found first.
     */
    private static final Set<Class<?>> HASHED_BY_VALUE = Set.of(
            String.class,
            Character.class,
            Boolean.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class);

    SetsAndMaps(Form form) {
        setSerializerModifier(new Writing(form));
        setDeserializerModifier(new Reading());
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.addValueInstantiators((config, bean, standard) -> {
            JavaType type = bean.getType();
            if (type.hasRawClass(HashSet.class)
                    && !HASHED_BY_VALUE.contains(type.getContentType().getRawClass())) {
                return creating(type, LinkedHashSet::new);
            }
            if (type.hasRawClass(HashMap.class)
                    && !HASHED_BY_VALUE.contains(type.getKeyType().getRawClass())) {
                return creating(type, LinkedHashMap::new);
            }
            return standard;
        });
    }

    /** Makes the set that Jackson fills for a declared type. Null if the shortcut leaves that type to Jackson. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // The elements of an EnumSet are constants.
    static @Nullable Supplier<Set<Object>> emptySet(Type declared, Class<?> element) {
        if (declared == Set.class || declared == HashSet.class) {
            return HASHED_BY_VALUE.contains(element) ? HashSet::new : LinkedHashSet::new;
        } else if (declared == SortedSet.class || declared == NavigableSet.class || declared == TreeSet.class) {
            return TreeSet::new;
        }
        return declared == EnumSet.class ? () -> (Set) EnumSet.noneOf((Class) element) : null;
    }

    /** As {@link #emptySet}. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // The keys of an EnumMap are constants.
    static @Nullable Supplier<Map<Object, Object>> emptyMap(Type declared, Class<?> key) {
        if (declared == Map.class || declared == LinkedHashMap.class || declared == HashMap.class) {
            return declared == HashMap.class && HASHED_BY_VALUE.contains(key) ? HashMap::new : LinkedHashMap::new;
        } else if (declared == SortedMap.class || declared == NavigableMap.class || declared == TreeMap.class) {
            return TreeMap::new;
        }
        return declared == EnumMap.class ? () -> new EnumMap(key) : null;
    }

    private static ValueInstantiator creating(JavaType type, Supplier<Object> empty) {
        return new ValueInstantiator.Base(type) {
            private static final long serialVersionUID = 1L;

            @Override
            public boolean canCreateUsingDefault() {
                return true;
            }

            @Override
            public Object createUsingDefault(DeserializationContext context) {
                return empty.get();
            }
        };
    }

    private static final class Writing extends BeanSerializerModifier {
        private static final long serialVersionUID = 1L;

        private final Form form;

        Writing(Form form) {
            this.form = form;
        }

        @Override
        public JsonSerializer<?> modifyCollectionSerializer(
                SerializationConfig config, CollectionType type, BeanDescription bean, JsonSerializer<?> standard) {
            JsonSerializer<?> writer = standard;
            if (standard instanceof EnumSetSerializer) {
                // It leaves out the names of sealed types, so an equal HashSet would get other bytes.
                JavaType element = type.getContentType();
                writer = new CollectionSerializer(
                        element, false, BeanSerializerFactory.instance.createTypeSerializer(config, element), null);
            }
            boolean byElement = writer instanceof CollectionSerializer || writer instanceof StringCollectionSerializer;
            return byElement && (type.isTypeOrSubTypeOf(Set.class) || type.isTypeOrSuperTypeOf(AbstractSet.class))
                    ? new SortingSerializer(type, writer, form, null)
                    : standard;
        }

        @Override
        public JsonSerializer<?> modifyMapSerializer(
                SerializationConfig config, MapType type, BeanDescription bean, JsonSerializer<?> standard) {
            return standard instanceof MapSerializer ? new SortingSerializer(type, standard, form, null) : standard;
        }
    }

    private static final class Reading extends BeanDeserializerModifier {
        private static final long serialVersionUID = 1L;

        /** Jackson has already replaced {@code Collection} and {@code Iterable} by {@code ArrayList}. */
        @Override
        public JsonDeserializer<?> modifyCollectionDeserializer(
                DeserializationConfig config, CollectionType type, BeanDescription bean, JsonDeserializer<?> standard) {
            return type.hasRawClass(ArrayList.class) ? new ListOrSetDeserializer(standard) : standard;
        }
    }
}
