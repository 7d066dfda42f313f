package io.concordat.engine.internal.execution.feed;

import io.concordat.api.Changes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** The newest changes of one group, and how much of the heap they take. Not thread-safe. */
final class KeptChanges {
    private static final PackedChanges DROPPED = emptyAt(-1);

    /** In the order of their indexes. Dropped ones are removed in bulk, because that moves all others. */
    private final ArrayList<PackedChanges> batches = new ArrayList<>();

    private int first;
    private long bytes;
    private long dropped;

    private static PackedChanges emptyAt(long index) {
        return new PackedChanges(new Changes(index, 0, List.of()), false);
    }

    void restart(long index) {
        batches.clear();
        first = 0;
        bytes = 0;
        dropped = index;
    }

    /** Returns the bytes that it takes. */
    long add(PackedChanges batch) {
        batches.add(batch);
        bytes += batch.weight();
        return batch.weight();
    }

    /** Returns the bytes that are freed. */
    long dropOldest() {
        PackedChanges oldest = batches.set(first++, DROPPED);
        if (first > size() / 2) {
            batches.subList(0, first).clear();
            batches.trimToSize();
            first = 0;
        }
        dropped = oldest.index();
        bytes -= oldest.weight();
        return oldest.weight();
    }

    /** The first batch after {@code index}, which is at least {@link #dropped} and less than {@link #newest}. */
    PackedChanges after(long index) {
        return batches.get(positionAfter(index));
    }

    /** The first {@code most} batches after {@code index}, which is at least {@link #dropped}. */
    List<PackedChanges> after(long index, int most) {
        int from = positionAfter(index);
        return List.copyOf(batches.subList(from, Math.min(batches.size(), from + most)));
    }

    private int positionAfter(long index) {
        int at = Collections.binarySearch(batches, emptyAt(index), Comparator.comparingLong(PackedChanges::index));
        return at >= 0 ? at + 1 : -at - 1;
    }

    /** Changes up to this index are not kept. */
    long dropped() {
        return dropped;
    }

    long newest() {
        return size() == 0 ? dropped : batches.get(batches.size() - 1).index();
    }

    int size() {
        return batches.size() - first;
    }

    long bytes() {
        return bytes;
    }
}
