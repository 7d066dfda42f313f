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
import java.io.IOException;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Reads {@code [name, value]}, and the bare value of a record or an enum that has joined a sealed interface since. */
final class NamedTypeDeserializer extends AsArrayTypeDeserializer {
    private static final long serialVersionUID = 1L;

    private NamedTypeDeserializer(AsArrayTypeDeserializer named, @Nullable BeanProperty property) {
        super(named, property);
    }

    static TypeResolverBuilder<?> resolver() {
        StdTypeResolverBuilder resolver = new StdTypeResolverBuilder() {
            @Override
            public TypeDeserializer buildTypeDeserializer(
                    DeserializationConfig config, JavaType base, Collection<NamedType> cases) {
                TypeDeserializer named = super.buildTypeDeserializer(config, base, cases);
                return base.isRecordType() || base.isEnumType()
                        ? new NamedTypeDeserializer((AsArrayTypeDeserializer) named, null)
                        : named;
            }
        };
        return resolver.init(JsonTypeInfo.Id.NAME, null).inclusion(JsonTypeInfo.As.WRAPPER_ARRAY);
    }

    @Override
    public TypeDeserializer forProperty(@Nullable BeanProperty property) {
        return new NamedTypeDeserializer(this, property);
    }

    @Override
    protected Object _deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        return parser.hasToken(JsonToken.START_ARRAY)
                ? super._deserialize(parser, context)
                : context.findContextualValueDeserializer(_baseType, _property).deserialize(parser, context);
    }
}
