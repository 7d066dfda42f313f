package io.concordat.error.internal;

import io.concordat.bytes.Bytes;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The error of a dialler that finds another key than the pinned one. It shares WRONG_IDENTITY with a member's refusal
 * of the dialler's own key, and a transport reports only code and message, so the message tells them apart.
 */
public final class UnexpectedKey {
    private static final String EXPECTED = "expected key ";
    private static final String FOUND = ", found ";

    private UnexpectedKey() {}

    public static String message(Set<Bytes> expected, Bytes found) {
        return EXPECTED
                + expected.stream().map(Bytes::toHex).sorted().collect(Collectors.joining(" or "))
                + FOUND
                + found.toHex();
    }

    public static boolean isIn(String message) {
        return message.contains(EXPECTED);
    }

    public static boolean hasFound(String message, Bytes key) {
        return message.contains(FOUND + key.toHex());
    }
}
