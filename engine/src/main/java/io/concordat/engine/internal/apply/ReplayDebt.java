package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.state.FrozenState;
import io.concordat.engine.internal.state.TreeState;
import io.concordat.pacing.internal.LargeStates;

/**
 * The index that a snapshot must reach, so that a restart costs little more than loading it. A snapshot is
 * <em>owed</em> at each due index, and for a large state whenever the log has grown by another {@linkplain
 * LargeStates#longReplayBytes long replay}. That depends on the log alone, so members owe the same snapshots. Written
 * on the applying loop, and read by any thread.
 */
public final class ReplayDebt {
    private volatile long owedAt;
    private volatile long executedBytes;
    private volatile long largeBytes;

    /** {@code sinceDue}: the bytes of the log since the last due index, including the {@code bytes} of this entry. */
    void executed(long index, int bytes, long sinceDue, FrozenState state) {
        long total = executedBytes + bytes;
        executedBytes = total;
        long size = state instanceof TreeState tree ? tree.recordBytes() : 0;
        largeBytes = LargeStates.isLarge(size) ? size : 0;
        if (largeBytes > 0 && sinceDue % LargeStates.longReplayBytes(size) < bytes) {
            owe(index);
        }
    }

    void owe(long index) {
        owedAt = index;
    }

    public long owedAt() {
        return owedAt;
    }

    /** Whether the snapshot at {@code markedIndex} leaves a debt. */
    public boolean remainsAfter(long markedIndex) {
        return owedAt > markedIndex;
    }

    /** The size of the entries that this replica has executed. */
    public long executedBytes() {
        return executedBytes;
    }

    /** The size of the state if it is large; else 0. */
    public long largeBytes() {
        return largeBytes;
    }
}
