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
import io.concordat.api.internal.OldRevisionCall;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Applies a rule to a scalar, or to all tokens of an array of primitives, before Jackson converts them. */
final class CheckedTokens extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    private final transient Rule rule;

    interface Rule {
        void check(JsonParser atToken) throws IOException;

        /** The first engine revision with this rule, unless that is the first with any. */
        default int since() {
            return 0;
        }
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
        check(parser, context);
        Class<?> type = handledType();
        return _delegatee.deserialize(type != null && type.isArray() ? checking(parser) : parser, context);
    }

    @Override
    public Object deserializeWithType(JsonParser parser, DeserializationContext context, TypeDeserializer cases)
            throws IOException {
        check(parser, context);
        return _delegatee.deserializeWithType(parser, context, cases);
    }

    private void check(JsonParser parser, DeserializationContext context) throws IOException {
        if (!(context.getAttribute(OldRevisionCall.class) instanceof OldRevisionCall old
                && old.revision() < rule.since())) {
            rule.check(parser);
        }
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
