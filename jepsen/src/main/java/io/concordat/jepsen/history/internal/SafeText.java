package io.concordat.jepsen.history.internal;

import io.concordat.text.internal.ControlCharacters;
import java.util.HexFormat;

/** Makes text from a history safe for a terminal or a page. */
public final class SafeText {
    private SafeText() {}

    /** Escapes control characters, line separators, direction overrides and unpaired surrogates. */
    public static String escaped(String text) {
        StringBuilder out = new StringBuilder(text.length());
        text.codePoints().forEach(c -> append(out, c));
        return out.toString();
    }

    /** As {@link #escaped}, for one code point. */
    public static void append(StringBuilder out, int c) {
        if (ControlCharacters.controls(c) || Character.getType(c) == Character.SURROGATE) {
            out.append("\\u").append(HexFormat.of().toHexDigits((char) c));
        } else {
            out.appendCodePoint(c);
        }
    }

    /** At most {@code length} code points, of which the last marks the cut. */
    public static String shortened(String text, int length) {
        return text.codePointCount(0, text.length()) <= length
                ? text
                : text.substring(0, text.offsetByCodePoints(0, length - 1)) + "…";
    }

    /** A short, escaped quotation for a message. */
    public static String excerpt(String text) {
        return escaped(shortened(text, 200));
    }
}
