package io.concordat.client.internal;

import java.time.Duration;

/** Converts the durations of callers, which may be negative or huge. */
public final class Durations {
    /** Longer times are cut to this, so that adding them to a clock cannot overflow. */
    public static final Duration LONGEST = Duration.ofDays(3_650);

    private Durations() {}

    /** From 0 to {@link #LONGEST}. */
    public static long nanos(Duration duration) {
        if (duration.isNegative()) {
            return 0;
        }
        return (duration.compareTo(LONGEST) < 0 ? duration : LONGEST).toNanos();
    }
}
