package io.concordat.remote.internal.forming;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The kinds of {@link SignedLine}, each with its form. Mail programs wrap a line anywhere, so the patterns allow a
 * space inside a word. The fixed lengths of the hexadecimal words show where they end.
 */
public enum LineKind {
    /** Name and address, engine revision, nonce, and client key. A member that joins later has such a line too. */
    FOUNDER("--self", " ([ -~]{1,450}?) ([1-9] ?\\d|\\d{1,9})" + hex(32) + hex(64)),
    ADMINISTRATOR("--admin", optionalName()),
    CLIENT("--client", optionalName());

    final String option;
    final String firstWord = "concordat-" + name().toLowerCase(Locale.ROOT) + "-1";
    final Pattern beginning = Pattern.compile("(?i)" + String.join(" ?", firstWord.split("")));

    /** Has one group for each further word. */
    final Pattern rest;

    LineKind(String option, String fields) {
        this.option = option;
        this.rest = Pattern.compile(fields + hex(64) + hex(128) + "(?!\\p{Alnum})");
    }

    private static String optionalName() {
        return "(?: ([\\w.@ -]{1,80}?))??";
    }

    private static String hex(int digits) {
        return " ([0-9a-f](?: ?[0-9a-f]){" + (digits - 1) + "})";
    }
}
