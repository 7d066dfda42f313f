package io.concordat.api.internal;

import io.concordat.api.Codec;
import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.text.internal.ControlCharacters;
import io.concordat.text.internal.Thrown;

/** The typed keys of maps, indexes and timers. */
public final class Keys {
    private static final int LONGEST_SHOWN = 100;

    private Keys() {}

    /** A stored key, for a message. A client may have chosen it, so it is cut, and has no control characters. */
    public static String describe(Codec<?> keys, Bytes key) {
        try {
            return "'" + cut(String.valueOf(keys.decode(key))) + "'";
        } catch (Throwable e) {
            Thrown.rethrowIfLocal(e);
            return key.toString();
        }
    }

    private static String cut(String text) {
        int length = text.codePointCount(0, text.length());
        return length <= LONGEST_SHOWN
                ? ControlCharacters.escape(text)
                : ControlCharacters.escape(text.substring(0, text.offsetByCodePoints(0, LONGEST_SHOWN))) + "... ("
                        + length + " characters)";
    }

    /** As {@link #describe}, for an exception, whose text a machine may have used as a reply in an old log. */
    public static String describeToMachine(Codec<?> keys, Bytes key, KeyedState state) {
        if (!OpenCall.isBefore(Revisions.EXACT_INDEXES, state)) {
            return describe(keys, key);
        }
        try {
            return "'" + keys.decode(key) + "'";
        } catch (MalformedException | RuntimeException e) {
            return key.toHex();
        }
    }

    /** Refuses a text with half of a surrogate pair, unless the codec can read it back. */
    @SuppressWarnings("ReferenceEquality") // Only that very codec refuses by itself.
    public static <K> Bytes encode(Codec<K> keys, K key, KeyedState state) {
        if (!(key instanceof String text) || WholeText.halfIn(text) < 0) {
            return keys.encode(key);
        } else if (OpenCall.isBefore(Revisions.WHOLE_TEXTS, state)) {
            return keys == Codec.UTF8 ? Bytes.utf8(text) : keys.encode(key);
        }
        Bytes encoded = keys.encode(key);
        try {
            if (text.equals(keys.decode(encoded))) {
                return encoded;
            }
        } catch (MalformedException e) {
            throw WholeText.refusal(text);
        }
        throw WholeText.refusal(text);
    }
}
