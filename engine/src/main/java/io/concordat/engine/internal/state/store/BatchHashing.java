package io.concordat.engine.internal.state.store;

import io.concordat.bytes.Bytes;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Adds the changes of one write to a store's totals, with the help of idle threads. The totals are sums, so they do not
 * depend on who hashes which slice of the changes.
 *
 * <p>The owner never waits. After each slice, a helper publishes what it has summed so far. The owner reads that once,
 * and hashes every other slice itself, even one that a stalled helper has begun.
 */
final class BatchHashing {
    private static final int SLICE = 16;

    /** With fewer, waking a thread costs about as much as it saves. */
    private static final int CHANGES_PER_HELPER = 256;

    private static final int MOST_HELPERS = 3;

    private final List<Change> changes;
    private final int slices;
    private final AtomicInteger nextSlice = new AtomicInteger();
    private final Map<Integer, Sum> byHelper = new ConcurrentHashMap<>();

    /** A value is null where the key is absent. */
    record Change(Bytes key, @Nullable Bytes before, @Nullable Bytes after) {}

    private record Sum(BitSet slices, Bytes totals) {}

    private BatchHashing(List<Change> changes) {
        this.changes = changes;
        this.slices = (changes.size() + SLICE - 1) / SLICE;
    }

    /** {@code helpers} may run a task late, or never. */
    static BatchHashing begin(List<Change> changes, Executor helpers) {
        BatchHashing hashing = new BatchHashing(changes);
        for (int i = 0; i < Math.min(MOST_HELPERS, changes.size() / CHANGES_PER_HELPER); i++) {
            int helper = i;
            helpers.execute(() -> hashing.help(helper));
        }
        return hashing;
    }

    private void help(int helper) {
        StoreTotals totals = new StoreTotals();
        BitSet done = new BitSet();
        while (hashNext(totals, done)) {
            byHelper.put(helper, new Sum((BitSet) done.clone(), totals.encode()));
        }
    }

    void finish(StoreTotals totals) {
        BitSet done = new BitSet();
        while (hashNext(totals, done)) {
            // The helpers take slices meanwhile.
        }
        for (Sum sum : byHelper.values()) {
            totals.add(sum.totals());
            done.or(sum.slices());
        }
        for (int slice = done.nextClearBit(0); slice < slices; slice = done.nextClearBit(slice + 1)) {
            hash(slice, totals);
        }
    }

    private boolean hashNext(StoreTotals totals, BitSet done) {
        int slice = nextSlice.getAndIncrement();
        if (slice >= slices) {
            return false;
        }
        hash(slice, totals);
        done.set(slice);
        return true;
    }

    private void hash(int slice, StoreTotals totals) {
        for (int i = slice * SLICE; i < Math.min(changes.size(), (slice + 1) * SLICE); i++) {
            Change change = changes.get(i);
            totals.change(change.key(), change.before(), change.after());
        }
    }
}
