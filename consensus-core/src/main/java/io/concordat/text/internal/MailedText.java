package io.concordat.text.internal;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Text that may have been mailed, quoted in a reply, or pasted from a web page. */
public final class MailedText {
    private static final Pattern QUOTED_PRINTABLE =
            Pattern.compile("(?im)^Content-Transfer-Encoding: *quoted-printable");
    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");
    private static final Pattern SPACES = Pattern.compile("\\h+");
    private static final Pattern QUOTATION = Pattern.compile("^[>| ]+| $");

    private MailedText() {}

    /** The rows that are not blank, without quotation marks such as {@code >} before them, and with single spaces. */
    public static Stream<String> rows(String text) {
        String plain = QUOTED_PRINTABLE.matcher(text).find()
                ? text.replaceAll("=\r?\n", "").replace("=20", " ").replace("=3D", "=")
                : text;
        return SPACES.matcher(INVISIBLE.matcher(plain).replaceAll(""))
                .replaceAll(" ")
                .lines()
                .map(row -> QUOTATION.matcher(row).replaceAll(""))
                .filter(row -> !row.isEmpty());
    }
}
