package io.concordat.jepsen.history;

/** The limits of all formats. docs/understand/checker.md states them. */
final class ReadLimits {
    static final int DEPTH = 200;
    /** Converting a number takes quadratic time. */
    static final int NUMBER_CHARACTERS = 1_000;

    static final long FILE_CHARACTERS = 1L << 33;

    private static final long HEAP = Runtime.getRuntime().maxMemory();
    /** The maximum length of a line or a string. It is copied several times while it is parsed. */
    static final int LINE_CHARACTERS = (int) Math.min(1 << 24, HEAP / 32);
    /** Estimated bytes of one event while it is parsed. */
    static final long EVENT_BYTES = HEAP / 4;
    /** Estimated bytes of a history while it is checked. The last quarter is for the search. */
    static final long HISTORY_BYTES = HEAP / 4 * 3;
    /** An upper estimate for a value and its place in a collection, without its text. */
    static final int VALUE_BYTES = 64;

    private ReadLimits() {}

    static String heapAdvice() {
        return "a heap of " + (HEAP >> 20) + " MiB; raise it with -Xmx in JAVA_TOOL_OPTIONS";
    }
}
