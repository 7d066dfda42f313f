package io.concordat.engine;

import io.concordat.api.Changes;
import io.concordat.feed.internal.FeedBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** The newest changes of one group, and how much of the heap they take. Not thread-safe. */
final class KeptChanges {
    /** Of a change, its two {@code Bytes} and the headers of their arrays, with compressed references. */
    private static final int CHANGE_BYTES = 128;

    private static final int BATCH_BYTES = 68;
    private static final int SET_ENTRY_BYTES = 64;
    private static final Changes DROPPED = new Changes(-1, 0, List.of());

    /** In the order of their indexes. Dropped ones are removed in bulk, because that moves all others. */
    private final ArrayList<Changes> batches = new ArrayList<>();

    private final TreeSet<Long> withoutCommand = new TreeSet<>();
    private int first;
    private long bytes;
    private long dropped;

    void restart(long index) {
        batches.clear();
        withoutCommand.clear();
        first = 0;
        bytes = 0;
        dropped = index;
    }

    /** Returns the bytes that it takes. */
    long add(Changes changes, boolean changedWithoutCommand) {
        batches.add(changes);
        long size = bytesOf(changes, changedWithoutCommand && withoutCommand.add(changes.index()));
        bytes += size;
        return size;
    }

    /** Returns the bytes that are freed. */
    long dropOldest() {
        Changes oldest = batches.set(first++, DROPPED);
        if (first > size() / 2) {
            batches.subList(0, first).clear();
            batches.trimToSize();
            first = 0;
        }
        dropped = oldest.index();
        long size = bytesOf(oldest, withoutCommand.remove(dropped));
        bytes -= size;
        return size;
    }

    private static long bytesOf(Changes changes, boolean inSet) {
        long size = BATCH_BYTES + (inSet ? SET_ENTRY_BYTES : 0L);
        for (Changes.Change change : changes.changes()) {
            size += (long) CHANGE_BYTES
                    + change.command().length()
                    + change.reply().length();
        }
        return size;
    }

    /** The first batch after {@code index}, which is at least {@link #dropped} and less than {@link #newest}. */
    Changes after(long index) {
        return batches.get(positionAfter(index));
    }

    /** The first {@code most} batches after {@code index}, which is at least {@link #dropped}. */
    List<FeedBatch> after(long index, int most) {
        int from = positionAfter(index);
        return batches.subList(from, Math.min(batches.size(), from + most)).stream()
                .map(changes -> new FeedBatch(changes, changedWithoutCommand(changes.index())))
                .toList();
    }

    private int positionAfter(long index) {
        int at = Collections.binarySearch(
                batches, new Changes(index, 0, List.of()), Comparator.comparingLong(Changes::index));
        return at >= 0 ? at + 1 : -at - 1;
    }

    boolean changedWithoutCommand(long index) {
        return withoutCommand.contains(index);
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
