package io.concordat.cli.internal.call;

import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.ContextualKeyDeserializer;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** Refuses two spellings of one key of a map, such as "PT1M" and "PT60S", because one would replace the other. */
final class DistinctKeys extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    /** The parser keeps it with the JSON object that is being read. */
    private record Spellings(Map<Object, String> byKey) {}

    @Override
    public KeyDeserializer modifyKeyDeserializer(DeserializationConfig config, JavaType type, KeyDeserializer keys) {
        if (keys instanceof ContextualKeyDeserializer) {
            return keys;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String text, DeserializationContext context) throws IOException {
                Object key = keys.deserializeKey(text, context);
                JsonStreamContext object = context.getParser().getParsingContext();
                Spellings seen =
                        object.getCurrentValue() instanceof Spellings known ? known : new Spellings(new HashMap<>());
                object.setCurrentValue(seen);
                String first = seen.byKey().computeIfAbsent(key, unseen -> text);
                if (!first.equals(text)) {
                    throw JsonMappingException.from(context, "'" + first + "' and '" + text + "' are the same key");
                }
                return key;
            }
        };
    }
}
