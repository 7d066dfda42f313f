package io.concordat.records;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Applies a rule to a scalar, or to all tokens of an array of primitives, before Jackson converts them. */
final class CheckedTokens extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    private final transient Rule rule;

    interface Rule {
        void check(JsonParser atToken) throws IOException;
    }

    CheckedTokens(JsonDeserializer<?> standard, Rule rule) {
        super(standard);
        this.rule = rule;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
        return new CheckedTokens(standard, rule);
    }

    /** Where the user has chosen how a component is written, stored values may depend on any conversion. */
    @Override
    public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property)
            throws JsonMappingException {
        JsonDeserializer<?> standard =
                context.handleSecondaryContextualization(_delegatee, property, context.getContextualType());
        boolean chosen = property != null
                && (property.getAnnotation(JsonFormat.class) != null
                        || property.getAnnotation(JsonSerialize.class) != null);
        return chosen ? standard : newDelegatingInstance(standard);
    }

    @Override
    public @Nullable Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
        return _delegatee.getAbsentValue(context);
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        rule.check(parser);
        Class<?> type = handledType();
        return _delegatee.deserialize(type != null && type.isArray() ? checking(parser) : parser, context);
    }

    @Override
    public Object deserializeWithType(JsonParser parser, DeserializationContext context, TypeDeserializer cases)
            throws IOException {
        rule.check(parser);
        return _delegatee.deserializeWithType(parser, context, cases);
    }

    private JsonParser checking(JsonParser parser) {
        return new JsonParserDelegate(parser) {
            @Override
            public JsonToken nextToken() throws IOException {
                JsonToken token = super.nextToken();
                rule.check(parser);
                return token;
            }
        };
    }
}
