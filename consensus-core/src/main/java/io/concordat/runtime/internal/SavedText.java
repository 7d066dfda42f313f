package io.concordat.runtime.internal;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Text as editors and shells save it: UTF-8 or UTF-16, with or without a byte order mark. PowerShell's {@code >} and
 * Notepad write the less usual ones.
 */
public final class SavedText {
    private static final String MARK = "\ufeff";

    private SavedText() {}

    /** Without a mark, UTF-16 is recognized only if the text begins with a character of Latin-1. */
    public static Charset charset(byte[] content) {
        if (content.length < 2) {
            return StandardCharsets.UTF_8;
        }
        int first = content[0] & 0xff;
        int second = content[1] & 0xff;
        if ((first == 0xff && second == 0xfe) || (first != 0 && second == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        boolean bigEndian = (first == 0xfe && second == 0xff) || (first == 0 && second != 0);
        return bigEndian ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }

    /** Malformed bytes become U+FFFD. */
    public static String decode(byte[] content) {
        return withoutMarks(new String(content, charset(content)));
    }

    /** Also for text that a shell has read. Files that were joined have a mark at the beginning of each part. */
    public static String withoutMarks(String text) {
        return text.replace(MARK, "");
    }

    /** Whether a name begins or ends with a space or an unprinted character, as a line of a file from Windows does. */
    public static boolean hasInvisibleEnd(String name) {
        return !name.isEmpty()
                && (isInvisible(name.codePointAt(0)) || isInvisible(name.codePointBefore(name.length())));
    }

    private static boolean isInvisible(int character) {
        return Character.isSpaceChar(character)
                || Character.isISOControl(character)
                || Character.getType(character) == Character.FORMAT;
    }

    /** The warning for a name that {@linkplain #hasInvisibleEnd has an invisible end}. */
    public static String describeInvisibleEnd(String name) {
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
