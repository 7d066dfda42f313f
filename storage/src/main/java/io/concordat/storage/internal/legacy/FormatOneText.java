package io.concordat.storage.internal.legacy;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Release 0.1 let the platform's locale and charset into file names and checksums. */
public final class FormatOneText {
    private static final Pattern DIGIT = Pattern.compile("\\p{Nd}");

    private FormatOneText() {}

    /** The index in the name of a snapshot had the digits of the default locale. */
    public static String withAsciiDigits(String name) {
        return DIGIT.matcher(name)
                .replaceAll(
                        digit -> Integer.toString(Character.digit(digit.group().codePointAt(0), 10)));
    }

    /** What the checksum of a text file covered: the file was written as UTF-8, but summed as Latin-1. */
    public static byte[] summed(String lines) {
        return lines.getBytes(StandardCharsets.ISO_8859_1);
    }
}
