package io.concordat.node.internal.local;

import io.concordat.engine.internal.execution.SkipsTime;
import java.util.Map;
import java.util.TreeMap;

/**
 * The time that a test has skipped in one group. All members share it. A skip begins with a batch that no member has
 * executed yet, so members that lag or restart execute every batch at the same time as the others. Thread-safe.
 */
public final class SkippedTime implements SkipsTime {
    /** The sum of all skips, by the first batch that has it. */
    private final TreeMap<Long, Skipped> totals = new TreeMap<>(Map.of(0L, Skipped.NOTHING));

    private long newestIndex;
    private long lastExecuted;
    private boolean hasDueTimers;

    @Override
    public synchronized Skipped skipped(long index) {
        newestIndex = Math.max(newestIndex, index);
        return totals.floorEntry(index).getValue();
    }

    @Override
    public synchronized void executed(long index, boolean leavesTimers) {
        if (index > lastExecuted) {
            lastExecuted = index;
            hasDueTimers = leavesTimers;
        }
    }

    /** As of the newest batch that any member has executed. */
    public synchronized boolean hasDueTimers() {
        return hasDueTimers;
    }

    /** Skips further {@code nanos} of cluster time, and sets the date {@code dateMillis} ahead of the real one. */
    public synchronized void skip(long nanos, long dateMillis) {
        totals.put(newestIndex + 1, new Skipped(totals.lastEntry().getValue().clusterNanos() + nanos, dateMillis));
    }
}
