package io.concordat.engine.internal.usage;

import java.util.concurrent.atomic.LongAdder;

/** One group's part of the {@link NodeUsage}, over all its epochs. Thread-safe. */
public final class GroupUsage {
    final CallTable calls;
    final String name;
    final String machine;
    final LongAdder executingNanos = new LongAdder();

    GroupUsage(CallTable calls, String name, String machine) {
        this.calls = calls;
        this.name = name;
        this.machine = machine;
    }

    /** The applying loop was busy for so long. */
    public void worked(long nanos) {
        executingNanos.add(nanos);
    }
}
