package io.concordat.records;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.AsArrayTypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import io.concordat.records.internal.cbor.IrregularInput;
import java.io.IOException;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Reads {@code [name, value]}, and the bare value of a record or an enum that has joined a sealed interface since. */
final class NamedTypeDeserializer extends AsArrayTypeDeserializer {
    private static final long serialVersionUID = 1L;

    private final boolean regular;

    private NamedTypeDeserializer(AsArrayTypeDeserializer named, @Nullable BeanProperty property, boolean regular) {
        super(named, property);
        this.regular = regular;
    }

    /** @param regular whether to refuse {@code [name, null]}, which Jackson accepts from 2.19 on */
    static TypeResolverBuilder<?> resolver(boolean regular) {
        StdTypeResolverBuilder resolver = new StdTypeResolverBuilder() {
            @Override
            public TypeDeserializer buildTypeDeserializer(
                    DeserializationConfig config, JavaType base, Collection<NamedType> cases) {
                TypeDeserializer named = super.buildTypeDeserializer(config, base, cases);
                return named instanceof AsArrayTypeDeserializer array
                        ? new NamedTypeDeserializer(array, null, regular)
                        : named;
            }
        };
        return resolver.init(JsonTypeInfo.Id.NAME, null).inclusion(JsonTypeInfo.As.WRAPPER_ARRAY);
    }

    @Override
    public TypeDeserializer forProperty(@Nullable BeanProperty property) {
        return new NamedTypeDeserializer(this, property, regular);
    }

    @Override
    protected @Nullable Object _deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        if (!parser.hasToken(JsonToken.START_ARRAY) && (_baseType.isRecordType() || _baseType.isEnumType())) {
            return context.findContextualValueDeserializer(_baseType, _property).deserialize(parser, context);
        }
        Object value = super._deserialize(parser, context);
        if (value == null && regular) {
            throw new IrregularInput("a case of a sealed type has a name, but no value");
        }
        return value;
    }
}
