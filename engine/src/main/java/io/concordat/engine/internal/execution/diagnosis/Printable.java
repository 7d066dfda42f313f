package io.concordat.engine.internal.execution.diagnosis;

import io.concordat.api.internal.ReadableState.Decoder;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Shows keys and values to a developer: text as text, other bytes as {@code \xNN}. */
public final class Printable {
    private static final int SHOWN_BYTES = 160;

    private Printable() {}

    public static String of(Bytes bytes) {
        return from(bytes, 0);
    }

    /** The decoded value, if that can be shown. */
    public static String of(Bytes bytes, Decoder decoder) {
        return value(bytes, null, decoder);
    }

    /** As {@link #value(Bytes, Bytes)}, but decoded, unless the texts of the two values would hide the difference. */
    static String value(@Nullable Bytes value, @Nullable Bytes other, Decoder decoder) {
        Bytes text = text(value, decoder);
        Bytes otherText = text(other, decoder);
        return text == null || text.equals(otherText) ? value(value, other) : value(text, otherText);
    }

    /** Null for a value that cannot be decoded, or has no text of its own. */
    static @Nullable Bytes text(@Nullable Bytes bytes, Decoder decoder) {
        try {
            Object value = bytes == null ? null : decoder.decode(bytes);
            if (value == null || value instanceof Bytes) {
                return null;
            }
            String text = value.toString();
            return text.startsWith(value.getClass().getName() + "@") ? null : Bytes.utf8(text);
        } catch (MalformedException | RuntimeException | AssertionError unreadable) {
            return null;
        }
    }

    /** The text of a value. A long one is cut to the part where it begins to differ from {@code other}. */
    private static String value(@Nullable Bytes value, @Nullable Bytes other) {
        if (value == null) {
            return "absent";
        }
        int differs = other == null ? 0 : Arrays.mismatch(value.toArray(), other.toArray());
        return from(value, Math.max(0, differs - SHOWN_BYTES / 2));
    }

    private static String from(Bytes bytes, int start) {
        Bytes shown = bytes.slice(start, Math.min(SHOWN_BYTES, bytes.length() - start));
        boolean utf8 = Bytes.utf8(shown.toUtf8()).equals(shown);
        String chars = utf8 ? shown.toUtf8() : new String(shown.toArray(), StandardCharsets.ISO_8859_1);
        StringBuilder text = new StringBuilder(start > 0 ? "...'" : "'");
        chars.chars()
                .forEach(c -> text.append(
                        Character.isISOControl(c) || (!utf8 && c > '~')
                                ? String.format(Locale.ROOT, "\\x%02x", c)
                                : String.valueOf((char) c)));
        return text.append(start + shown.length() < bytes.length() ? "'..." : "'")
                .toString();
    }
}
