package io.concordat.text.internal;

import java.util.HexFormat;

/** Writes text that a user has chosen so that it cannot begin a line, move the cursor or reverse what follows. */
public final class ControlCharacters {
    private ControlCharacters() {}

    /** One line, with control characters escaped as in JSON. A line of JSON keeps its meaning. */
    public static String escape(String text) {
        if (!occurIn(text)) {
            return text;
        }
        StringBuilder out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '\n' -> out.append("\\n");
                case '\r' -> out.append("\\r");
                case '\t' -> out.append("\\t");
                default -> out.append(controls(c) ? "\\u" + HexFormat.of().toHexDigits(c) : String.valueOf(c));
            }
        }
        return out.toString();
    }

    static boolean occurIn(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (controls(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    /** Unicode's line separators and its overrides of the writing direction count too. */
    public static boolean controls(int c) {
        return Character.isISOControl(c) || (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069);
    }
}
