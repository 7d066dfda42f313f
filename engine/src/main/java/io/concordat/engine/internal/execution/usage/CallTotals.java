package io.concordat.engine.internal.execution.usage;

import java.util.concurrent.atomic.LongAdder;

/** The calls of one kind or client since the node's start. Thread-safe. */
public final class CallTotals {
    private static final long QUIET_NANOS = 60_000_000_000L;

    private final LongAdder count = new LongAdder();
    private final LongAdder nanos = new LongAdder();
    private long slowCalls; // under this
    private long warnedAt; // under this

    void add(long took, int times) {
        count.add(times);
        nanos.add(took * times);
    }

    public long count() {
        return count.sum();
    }

    public long nanos() {
        return nanos.sum();
    }

    /** Counts a slow call. Returns how many there were if a warning is due, and otherwise 0. */
    synchronized long countSlow(long now) {
        if (slowCalls++ > 0 && now - warnedAt < QUIET_NANOS) {
            return 0;
        }
        warnedAt = now;
        return slowCalls;
    }
}
