package io.concordat.batch.internal;

import java.time.DateTimeException;

/** A machine has read the date of a batch that has none. That is no mistake of the machine. */
public final class NoDateException extends DateTimeException {
    private static final long serialVersionUID = 1L;

    public NoDateException() {
        super("the voters' clocks agree on no date, so this call is undone. See docs/use/dates.md");
    }

    /** Whether {@code thrown} is this exception, or wraps it. */
    public static boolean hasCaused(Throwable thrown) {
        Throwable cause = thrown;
        for (int depth = 0; cause != null && depth < 16; depth++, cause = cause.getCause()) {
            if (cause instanceof NoDateException) {
                return true;
            }
        }
        return false;
    }
}
