package io.concordat.text.internal;

import java.util.Locale;

/** Names that look like another name, because they were read from a file with its line end or byte order mark. */
public final class InvisibleEnds {
    private InvisibleEnds() {}

    /** Whether a name begins or ends with a space or an unprinted character, as a line of a file from Windows does. */
    public static boolean occurIn(String name) {
        return !name.isEmpty()
                && (isInvisible(name.codePointAt(0)) || isInvisible(name.codePointBefore(name.length())));
    }

    private static boolean isInvisible(int character) {
        return Character.isSpaceChar(character)
                || Character.isISOControl(character)
                || Character.getType(character) == Character.FORMAT;
    }

    /** The warning for a name that {@linkplain #occurIn has an invisible end}. */
    public static String describe(String name) {
        StringBuilder shown = new StringBuilder();
        name.codePoints()
                .forEach(each -> shown.append(
                        each != ' ' && isInvisible(each)
                                ? String.format(Locale.ROOT, "<U+%04X>", each)
                                : Character.toString(each)));
        return "'" + shown + "' begins or ends with an invisible character, which makes it another name."
                + " If it comes from a file, check the line endings.";
    }
}
