package io.concordat.engine.internal.clocks;

import io.concordat.engine.internal.clocks.ClusterClock.Standing;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tells the operator of wrong clocks. Not thread-safe. */
public final class ClockWarnings {
    private static final long REPEAT_MILLIS = 600_000;

    private final Consumer<String> log;
    private long ownWarnedAt = Long.MIN_VALUE;
    private long allWarnedAt = Long.MIN_VALUE;

    public ClockWarnings(Consumer<String> log) {
        this.log = log;
    }

    /** The message of {@link io.concordat.api.Condition#CLOCKS_DIFFER}; null if that does not hold. */
    public static @Nullable String condition(Standing standing) {
        String date =
                switch (standing.basis()) {
                    case TOO_FEW_CLOCKS, AGREEING_MAJORITY -> null;
                    case LAST_AGREED_DATE -> "the cluster's date continues from the last one on which they agreed";
                    case NO_DATE -> "this node knows no date, and commands that need one are refused while it leads";
                    case DIFFERING_CLOCKS -> "the cluster's date is the median of clocks that differ";
                };
        return date == null
                ? null
                : "no majority of the voters has clocks that agree, so " + date
                        + ". Correct the clocks, and start the voters that are down";
    }

    /** {@code now}: milliseconds on the monotonic clock. */
    public void reviewed(Standing standing, long now) {
        String condition = condition(standing);
        long ahead = standing.aheadMillis();
        if (condition != null && now >= allWarnedAt + REPEAT_MILLIS) {
            allWarnedAt = now;
            log.accept("The clocks need attention: " + condition + ".");
        }
        if (Math.abs(ahead) > Offsets.AGREEMENT && now >= ownWarnedAt + REPEAT_MILLIS) {
            ownWarnedAt = now;
            log.accept("This node's clock is " + Math.round(Math.abs(ahead) / 1e3)
                    + (ahead > 0 ? " s behind" : " s ahead of")
                    + " the cluster's date, which comes from the clocks of all voters. Correct it, because only a"
                    + " minority of them may be wrong.");
        }
    }
}
