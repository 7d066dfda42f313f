package io.concordat.engine.internal.execution;

import java.util.Optional;

/** How much of one limit is in use. */
public record StateUse(long bytes, StateLimit limit) {
    /** The same threshold as in {@code alerts.yml}. */
    private static final int WARNING_PERCENT = 80;

    public long percent() {
        return 100 * bytes / Math.max(1, limit.bytes());
    }

    /** Empty while there is enough room. */
    public Optional<String> warning(String group) {
        return percent() < WARNING_PERCENT
                ? Optional.empty()
                : Optional.of("Room is running out: " + limit.subject(group) + " uses " + percent() + "% of "
                        + limit.describe() + ". At the limit, commands that add data fail. "
                        + limit.cure());
    }
}
