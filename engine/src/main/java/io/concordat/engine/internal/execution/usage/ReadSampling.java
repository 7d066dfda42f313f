package io.concordat.engine.internal.execution.usage;

import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the stale reads that are booked, because booking all would add a seventh to the cost of fast ones. Only a
 * kind that arrives in a long, dense run is sampled, so a rare scan among fast lookups is always seen. Not thread-safe.
 */
final class ReadSampling {
    /** A prime, so that it seldom matches a pattern of the caller. */
    static final int PERIOD = 17;

    private static final long DENSE_NANOS = 50_000;
    private static final int SHORTEST_RUN = 128;
    private static final int MOST_KINDS = 256;

    private final IdentityHashMap<@Nullable Object, Run> runs = new IdentityHashMap<>(2);

    private static final class Run {
        long lastBegan;
        long length;
        long sampled;
    }

    /** For how many reads this one counts: 0, 1 or {@link #PERIOD}. */
    int weightOf(@Nullable Object kind, long began) {
        if (runs.size() > MOST_KINDS) {
            runs.clear();
        }
        Run run = runs.computeIfAbsent(kind, same -> new Run());
        run.length = began - run.lastBegan < DENSE_NANOS ? run.length + 1 : 0;
        run.lastBegan = began;
        if (run.length < SHORTEST_RUN) {
            return 1;
        }
        return ++run.sampled % PERIOD == 0 ? PERIOD : 0;
    }
}
