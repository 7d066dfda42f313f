package io.concordat.records;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import io.concordat.api.Codec;
import java.io.IOException;

/**
 * Reports the components that a reader skips. One that is unknown to the old program is a {@link LaterComponent} in the
 * new one. Both must report it alike, because that decides the bytes that listeners compare.
 */
final class SkippedComponents extends DeserializationProblemHandler {
    @Override
    public boolean handleUnknownProperty(
            DeserializationContext context, JsonParser parser, JsonDeserializer<?> reader, Object owner, String name)
            throws IOException {
        report(context, parser, owner instanceof Class<?> type ? type : owner.getClass(), name);
        return false;
    }

    /** {@code value} stands at the component's value, and stays there. */
    static void report(DeserializationContext context, JsonParser value, Class<?> owner, String name)
            throws IOException {
        JsonIgnoreProperties ignored = owner.getAnnotation(JsonIgnoreProperties.class);
        if (context.getAttribute(Codec.Skips.class) instanceof Codec.Skips skips
                && !value.hasToken(JsonToken.VALUE_NULL)
                && (ignored == null || !ignored.ignoreUnknown())) {
            skips.skipped(owner, name, value.hasToken(JsonToken.VALUE_FALSE) || isZero(value));
        }
    }

    /** Converting a big number could be slow or fail, and skipping it must not. */
    private static boolean isZero(JsonParser value) throws IOException {
        return (value.hasToken(JsonToken.VALUE_NUMBER_INT) || value.hasToken(JsonToken.VALUE_NUMBER_FLOAT))
                && value.getNumberType() != JsonParser.NumberType.BIG_INTEGER
                && value.getNumberType() != JsonParser.NumberType.BIG_DECIMAL
                && value.getDoubleValue() == 0;
    }
}
