package io.concordat.engine.internal.diagnosis;

import io.concordat.bytes.Bytes;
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

    /** A key of a {@link io.concordat.api.StateMap} begins with the length of the map's name. */
    static String key(Bytes key) {
        int name = key.isEmpty() ? 0 : key.get(0);
        return name > 0 && name < ' ' && name < key.length() && Character.isLetter(key.get(1) & 0xff)
                ? "key " + of(key.slice(1 + name, key.length() - 1 - name)) + " of map " + of(key.slice(1, name))
                : "key " + of(key);
    }

    /** Of a long value, the part where it begins to differ from {@code other}. */
    static String value(@Nullable Bytes value, @Nullable Bytes other) {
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
