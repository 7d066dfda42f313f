package io.concordat.records;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.Serializers;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.concordat.records.internal.quick.ListShape;
import io.concordat.records.internal.quick.OptionalShape;
import io.concordat.records.internal.quick.Shape;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An optional is a list of at most one value. Unlike null for "empty", that keeps nested optionals apart. */
final class OptionalTypes extends SimpleModule {
    private static final long serialVersionUID = 1L;
    private static final Map<Class<?>, Kind> KINDS = Map.of(
            Optional.class, new Kind(Object.class, Optional.empty(), Optional::of),
            OptionalInt.class, new Kind(Integer.class, OptionalInt.empty(), value -> OptionalInt.of((Integer) value)),
            OptionalLong.class, new Kind(Long.class, OptionalLong.empty(), value -> OptionalLong.of((Long) value)),
            OptionalDouble.class,
                    new Kind(Double.class, OptionalDouble.empty(), value -> OptionalDouble.of((Double) value)));

    private record Kind(Class<?> content, Object empty, Function<Object, Object> present) {
        JavaType listType(JavaType optional, TypeFactory types) {
            return types.constructCollectionType(
                    List.class, optional.hasGenericTypes() ? optional.containedType(0) : types.constructType(content));
        }
    }

    static boolean includes(JavaType type) {
        return KINDS.containsKey(type.getRawClass());
    }

    /** The shortcut for an optional of this class. */
    static Shape shape(Class<?> type, Shape content) {
        Kind kind = Objects.requireNonNull(KINDS.get(type));
        return new OptionalShape(new ListShape(content), kind.empty(), kind.present(), OptionalTypes::content);
    }

    static List<?> content(Object optional) {
        if (optional instanceof OptionalInt number) {
            return number.stream().boxed().toList();
        }
        if (optional instanceof OptionalLong number) {
            return number.stream().boxed().toList();
        }
        if (optional instanceof OptionalDouble number) {
            return number.stream().boxed().toList();
        }
        return ((Optional<?>) optional).map(Collections::singletonList).orElse(List.of());
    }

    @Override
    public void setupModule(SetupContext context) {
        context.addSerializers(new Serializers.Base() {
            @Override
            public @Nullable JsonSerializer<?> findSerializer(
                    SerializationConfig config, JavaType type, BeanDescription bean) {
                Kind kind = KINDS.get(type.getRawClass());
                return kind == null ? null : new Writer(kind.listType(type, config.getTypeFactory()), null);
            }
        });
        context.addDeserializers(new Deserializers.Base() {
            @Override
            public @Nullable JsonDeserializer<?> findBeanDeserializer(
                    JavaType type, DeserializationConfig config, BeanDescription bean) {
                Kind kind = KINDS.get(type.getRawClass());
                return kind == null ? null : new Reader(kind, kind.listType(type, config.getTypeFactory()), null);
            }
        });
    }

    private static final class Writer extends JsonSerializer<Object> implements ContextualSerializer {
        private final JavaType listType;
        private final @Nullable JsonSerializer<Object> list;

        Writer(JavaType listType, @Nullable JsonSerializer<Object> list) {
            this.listType = listType;
            this.list = list;
        }

        @Override
        public JsonSerializer<?> createContextual(SerializerProvider provider, @Nullable BeanProperty property)
                throws JsonMappingException {
            return new Writer(listType, provider.findValueSerializer(listType, property));
        }

        @Override
        public void serialize(Object value, JsonGenerator out, SerializerProvider provider) throws IOException {
            Objects.requireNonNull(list).serialize(content(value), out, provider);
        }
    }

    private static final class Reader extends JsonDeserializer<Object> implements ContextualDeserializer {
        private final Kind kind;
        private final JavaType listType;
        private final @Nullable JsonDeserializer<Object> list;

        Reader(Kind kind, JavaType listType, @Nullable JsonDeserializer<Object> list) {
            this.kind = kind;
            this.listType = listType;
            this.list = list;
        }

        @Override
        public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property)
                throws JsonMappingException {
            return new Reader(kind, listType, context.findContextualValueDeserializer(listType, property));
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            List<?> values = (List<?>) Objects.requireNonNull(list).deserialize(parser, context);
            if (values.size() > 1) {
                throw JsonMappingException.from(parser, "an optional with " + values.size() + " values");
            }
            return values.isEmpty() ? kind.empty() : kind.present().apply(values.get(0));
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) {
            return kind.empty();
        }
    }
}
