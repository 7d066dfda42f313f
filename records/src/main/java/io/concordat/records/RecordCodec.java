package io.concordat.records;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.std.NumberDeserializers;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.dataformat.cbor.CBORConstants;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.concordat.api.Codec;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records, sealed interfaces of records, enums, strings, numbers, lists and maps as CBOR (RFC 8949), by Jackson. A
 * value of a sealed interface carries the simple name of its record.
 *
 * <pre>{@code
 * sealed interface Request {
 *     record Transfer(String from, String to, long amount) implements Request {}
 *     record Balance(String account) implements Request {}
 * }
 * Codec.Pair<Request, Long> CODEC = RecordCodec.pair(Request.class, Long.class);
 * }</pre>
 *
 * <p>Schema evolution: a new component of a record is null, 0 or false in older bytes; set another default in the
 * compact constructor. Components that a reader does not have are skipped. Names of records and components are part of
 * the format. Keep sets out of replies: their order may differ between replicas. Maps are written in the order of their
 * keys.
 */
public final class RecordCodec<T> implements Codec<T> {
    private static final int MAX_DECIMAL_SCALE = 1_000;
    private static final CBORMapper MAPPER = CBORMapper.builder(CBORFactory.builder()
                    // The table of names is shared by all requests of a process: with it the result of one would depend
                    // on those before it, and replicas would differ.
                    .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                    .build())
            .addModule(new SimpleModule().addDeserializer(BigDecimal.class, new SmallDecimals()))
            .annotationIntrospector(new SealedTypes())
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            // Components are written in alphabetical order, so that the bytes do not depend on the JVM.
            .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            .serializationInclusion(JsonInclude.Include.NON_NULL)
            .build();

    private final Class<T> type;
    private final ObjectWriter writer;
    private final ObjectReader reader;

    private RecordCodec(Class<T> type) {
        this.type = type;
        this.writer = MAPPER.writerFor(type);
        this.reader = MAPPER.readerFor(type);
    }

    public static <T> RecordCodec<T> of(Class<T> type) {
        return new RecordCodec<>(type);
    }

    /** For the requests and the replies of a group. */
    public static <Q, R> Codec.Pair<Q, R> pair(Class<Q> requests, Class<R> replies) {
        return new Codec.Pair<>(of(requests), of(replies));
    }

    @Override
    public Bytes encode(T value) {
        try {
            return Bytes.wrap(writer.writeValueAsBytes(value));
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(
                    "a " + value.getClass().getName() + " cannot be encoded: " + e.getOriginalMessage(), e);
        }
    }

    @Override
    public T decode(Bytes bytes) throws MalformedException {
        @Nullable T value;
        try {
            refuseReferences(bytes);
            value = reader.readValue(bytes.backingArray(), bytes.backingOffset(), bytes.length());
        } catch (IOException | RuntimeException e) {
            // A record may refuse values in its constructor.
            throw new MalformedException("not a " + type.getSimpleName() + ": " + e.getMessage());
        }
        if (value == null) {
            throw new MalformedException("null instead of a " + type.getSimpleName());
        }
        return value;
    }

    /** References to earlier strings let a few kilobytes stand for gigabytes. */
    private static void refuseReferences(Bytes bytes) throws IOException {
        try (CBORParser parser = (CBORParser)
                MAPPER.getFactory().createParser(bytes.backingArray(), bytes.backingOffset(), bytes.length())) {
            while (parser.nextToken() != null) {
                if (parser.getCurrentTags().contains(CBORConstants.TAG_ID_STRINGREF_NAMESPACE)) {
                    throw new IOException("references to strings are not supported");
                }
            }
        }
    }

    /** 1E+100000000 has a few bytes, and adding 1 to it takes minutes. */
    private static final class SmallDecimals extends StdScalarDeserializer<BigDecimal> {
        private static final long serialVersionUID = 1L;

        SmallDecimals() {
            super(BigDecimal.class);
        }

        @Override
        public BigDecimal deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            BigDecimal value = NumberDeserializers.BigDecimalDeserializer.instance.deserialize(parser, context);
            if (value != null && Math.abs((long) value.scale()) > MAX_DECIMAL_SCALE) {
                throw new IOException("a decimal with an exponent beyond " + MAX_DECIMAL_SCALE);
            }
            return value;
        }
    }

    /** Declares to Jackson which records a sealed interface permits, without annotations. */
    private static final class SealedTypes extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated annotated) {
            JsonTypeInfo.Value declared = super.findPolymorphicTypeInfo(config, annotated);
            if (declared != null || !(annotated instanceof AnnotatedClass) || !sealed(annotated.getRawType())) {
                return declared;
            }
            return JsonTypeInfo.Value.construct(
                    JsonTypeInfo.Id.NAME, JsonTypeInfo.As.WRAPPER_ARRAY, "", null, false, true);
        }

        /** Also of a record itself, so that it is written alike as itself and as its interface. */
        private static boolean sealed(Class<?> type) {
            if (type.isSealed()) {
                return true;
            }
            for (Class<?> parent : type.getInterfaces()) {
                if (parent.isSealed()) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public @Nullable List<NamedType> findSubtypes(Annotated annotated) {
            List<NamedType> declared = super.findSubtypes(annotated);
            if (declared != null || !annotated.getRawType().isSealed()) {
                return declared;
            }
            List<NamedType> permitted = new ArrayList<>();
            collect(annotated.getRawType(), permitted);
            TreeMap<String, Class<?>> names = new TreeMap<>();
            for (NamedType each : permitted) {
                Class<?> other = names.put(each.getName(), each.getType());
                if (other != null) {
                    // One of them would be read as the other.
                    throw new IllegalArgumentException(other.getName() + " and "
                            + each.getType().getName() + " have the same simple name, which identifies them in "
                            + annotated.getRawType().getName() + ": rename one");
                }
            }
            return permitted;
        }

        private static void collect(Class<?> type, List<NamedType> permitted) {
            for (Class<?> each : type.getPermittedSubclasses()) {
                if (each.isSealed()) {
                    collect(each, permitted);
                } else {
                    permitted.add(new NamedType(each, each.getSimpleName()));
                }
            }
        }

        @Override
        public @Nullable String findTypeName(AnnotatedClass type) {
            String declared = super.findTypeName(type);
            return declared == null && sealed(type.getRawType())
                    ? type.getRawType().getSimpleName()
                    : declared;
        }
    }
}
