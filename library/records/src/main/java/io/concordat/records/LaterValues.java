package io.concordat.records;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import io.concordat.records.internal.version.MachineVersion;
import java.io.IOException;

/** Refuses the classes and the enum constants that a version lacks, as values and as the keys of maps. */
@SuppressWarnings("serial") // Jackson's classes are serializable, but a mapper is never serialized here.
final class LaterValues extends BeanDeserializerModifier {
    private final MachineVersion version;

    LaterValues(MachineVersion version) {
        this.version = version;
    }

    /** {@link SealedTypes} hides later cases only where no annotation of Jackson names them. */
    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> plain) {
        return version.lacks(bean.getBeanClass()) ? new Checking(plain) : plain;
    }

    @Override
    public JsonDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config, JavaType type, BeanDescription bean, JsonDeserializer<?> plain) {
        return version.lacksPartOfEnum(type.getRawClass()) ? new Checking(plain) : plain;
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type, KeyDeserializer plain) {
        if (!type.isEnumType() || !version.lacksPartOfEnum(type.getRawClass())) {
            return plain;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) throws IOException {
                return checked(plain.deserializeKey(key, context));
            }
        };
    }

    private Object checked(Object value) throws IOException {
        if (value instanceof Enum<?> constant && version.lacksConstant(constant)) {
            throw new IOException("version " + version.name() + " does not have the constant " + constant.name());
        }
        if (value != null && version.lacks(Classes.declared(value.getClass()))) {
            throw new IOException("version " + version.name() + " does not have "
                    + value.getClass().getSimpleName());
        }
        return value;
    }

    private final class Checking extends DelegatingDeserializer {
        Checking(JsonDeserializer<?> plain) {
            super(plain);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> plain) {
            return new Checking(plain);
        }

        @Override
        public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return checked(super.deserialize(parser, context));
        }
    }
}
