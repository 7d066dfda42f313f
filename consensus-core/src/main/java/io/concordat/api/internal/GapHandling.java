package io.concordat.api.internal;

import io.concordat.api.Changes;
import java.time.Duration;

/** The rules for {@link Changes.Listener#gap} that listeners in a node and in a client share. */
public final class GapHandling {
    private static final long FIRST_PAUSE_NANOS = Duration.ofMillis(250).toNanos();
    private static final long LONGEST_PAUSE_NANOS = Duration.ofSeconds(8).toNanos();

    private GapHandling() {}

    /** The pause after a call of {@code gap} that has thrown. {@code lastNanos} is 0 after the first such call. */
    public static long pauseAfter(long lastNanos) {
        return Math.min(LONGEST_PAUSE_NANOS, Math.max(FIRST_PAUSE_NANOS, 2 * lastNanos));
    }
}
