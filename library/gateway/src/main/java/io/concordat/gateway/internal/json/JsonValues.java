package io.concordat.gateway.internal.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.records.RecordCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TimeZone;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/** Reads optionals, times and bytes in the forms in which replies show them. Jackson has no readers for these. */
final class JsonValues extends SimpleModule {
    private static final long serialVersionUID = 1L;
    private static final Map<Class<?>, OptionalKind> OPTIONALS = Map.of(
            Optional.class, new OptionalKind(Object.class, Optional.empty(), Optional::of),
            OptionalInt.class, new OptionalKind(int.class, OptionalInt.empty(), value -> OptionalInt.of((int) value)),
            OptionalLong.class,
                    new OptionalKind(long.class, OptionalLong.empty(), value -> OptionalLong.of((long) value)),
            OptionalDouble.class,
                    new OptionalKind(double.class, OptionalDouble.empty(), value -> OptionalDouble.of((double) value)));

    private static final Map<Class<?>, Function<String, Object>> EXACT_KEYS = Map.of(
            Byte.class, Byte::valueOf,
            Short.class, Short::valueOf,
            Integer.class, Integer::valueOf,
            Long.class, Long::valueOf,
            UUID.class, UUID::fromString);

    private record OptionalKind(Class<?> content, Object empty, Function<Object, Object> present) {
        JavaType contentOf(JavaType type) {
            return type.hasGenericTypes()
                    ? type.containedType(0)
                    : TypeFactory.defaultInstance().constructType(content);
        }
    }

    private interface Reading<T> {
        T read(JsonParser parser, DeserializationContext context) throws IOException;
    }

    /** ISO 8601 has other forms too, such as a time without an offset. */
    private static final Map<String, String> TIME_EXAMPLES = Map.of(
            "Instant", "2020-01-31T12:00:00Z", "OffsetDateTime", "2020-01-31T12:00:00+01:00", "Duration", "PT10M");

    JsonValues() {
        addDeserializer(Bytes.class, reader(JsonValues::bytes, null));
        addDeserializer(
                byte[].class, reader((parser, context) -> bytes(parser, context).toArray(), null));
        addDeserializer(
                UUID.class,
                reader((parser, context) -> exactly(context.readValue(parser, String.class), UUID::fromString), null));
        addDeserializer(TimeZone.class, reader(JsonValues::timeZone, null));
        addKeyDeserializer(Bytes.class, keyReader(JsonValues::bytesOfKey));
        // Jackson parses the keys of maps without asking CheckedNumbers.
        EXACT_KEYS.forEach((type, parse) -> addKeyDeserializer(type, keyReader(key -> exactly(key, parse))));
        addKeyDeserializer(Float.class, keyReader(key -> inRange(key, Float.valueOf(key))));
        addKeyDeserializer(Double.class, keyReader(key -> inRange(key, Double.valueOf(key))));
    }

    /** Another spelling may be a typing error, and the keys "1" and "01" would silently replace each other. */
    private static <T> T exactly(String text, Function<String, T> parse) {
        T value = parse.apply(text);
        if (!String.valueOf(value).equalsIgnoreCase(text)) {
            throw new IllegalArgumentException("'" + text + "' must be written as '" + value + "'");
        }
        return value;
    }

    private static Number inRange(String text, Number parsed) {
        if (!CheckedNumbers.isInRange(text, parsed.doubleValue()) && !text.equals(parsed.toString())) {
            throw new IllegalArgumentException(text + " is out of range");
        }
        return parsed;
    }

    /** Null for any other type. */
    static @Nullable JavaType contentOfOptional(JavaType type) {
        OptionalKind kind = OPTIONALS.get(type.getRawClass());
        return kind == null ? null : kind.contentOf(type);
    }

    @Override
    public void setupModule(SetupContext setup) {
        super.setupModule(setup);
        setup.addKeyDeserializers((type, config, bean) -> isTime(type) ? keyReader(key -> time(type, key)) : null);
        setup.addDeserializers(new Deserializers.Base() {
            @Override
            public @Nullable JsonDeserializer<?> findBeanDeserializer(
                    JavaType type, DeserializationConfig config, BeanDescription bean) {
                OptionalKind kind = OPTIONALS.get(type.getRawClass());
                if (kind != null) {
                    return reader(
                            (parser, context) -> kind.present.apply(context.readValue(parser, kind.contentOf(type))),
                            kind.empty);
                }
                return isTime(type)
                        ? reader((parser, context) -> time(type, context.readValue(parser, String.class)), null)
                        : null;
            }
        });
    }

    private static boolean isTime(JavaType type) {
        return type.getRawClass().getPackageName().equals("java.time") && !type.isEnumType();
    }

    /** The codec for records stores times as text, so it has their parsers. */
    private static Object time(JavaType type, String text) {
        try {
            return RecordCodec.of(type.getRawClass())
                    .decode(RecordCodec.of(String.class).encode(text));
        } catch (MalformedException e) {
            String name = type.getRawClass().getSimpleName();
            String example = TIME_EXAMPLES.containsKey(name) ? ", such as " + TIME_EXAMPLES.get(name) : "";
            throw new IllegalArgumentException(
                    "'" + text + "' is no " + name + " in the form of ISO 8601" + example, e);
        }
    }

    private static Bytes bytes(JsonParser parser, DeserializationContext context) throws IOException {
        JsonNode value = context.readTree(parser);
        if (value.isTextual()) {
            return utf8(value.textValue());
        } else if (value.size() == 1 && value.path("hex").isTextual()) {
            return Bytes.fromHex(value.path("hex").textValue());
        }
        throw JsonMappingException.from(parser, "write bytes as a string, or as in {\"hex\":\"00ff\"}");
    }

    private static Bytes bytesOfKey(String key) {
        Matcher binary = ValueTree.BINARY_KEY.matcher(key);
        return binary.matches() ? Bytes.fromHex(binary.group(1)) : utf8(key);
    }

    private static Bytes utf8(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw new IllegalArgumentException("the text contains half of a surrogate pair");
        }
        return Bytes.utf8(text);
    }

    /** Jackson would read an unknown name as GMT. */
    private static TimeZone timeZone(JsonParser parser, DeserializationContext context) throws IOException {
        String name = context.readValue(parser, String.class);
        TimeZone zone = TimeZone.getTimeZone(name);
        if (zone.getID().equals("GMT") && !name.equals("GMT")) {
            throw new IllegalArgumentException("there is no time zone '" + name + "'");
        }
        return zone;
    }

    private static <T> JsonDeserializer<T> reader(Reading<T> reading, @Nullable T ofNull) {
        return new JsonDeserializer<T>() {
            @Override
            public T deserialize(JsonParser parser, DeserializationContext context) throws IOException {
                return reading.read(parser, context);
            }

            @Override
            public @Nullable T getNullValue(DeserializationContext context) {
                return ofNull;
            }
        };
    }

    private static KeyDeserializer keyReader(Function<String, Object> parse) {
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                return parse.apply(key);
            }
        };
    }
}
