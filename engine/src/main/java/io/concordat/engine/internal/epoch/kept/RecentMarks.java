package io.concordat.engine.internal.epoch.kept;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Which snapshots a restart may need. A crash can remove the newest writes from the log, with the snapshot
 * marks in them. The snapshot that was marked before must then still exist. Confined to the loop.
 */
public final class RecentMarks {
    /**
     * How many writes a crash can take at most. The simulator loses eight synced writes of the disk, and each holds
     * several writes of a replica. A replica that loses more must be wiped and filled again by its peers.
     */
    static final int WRITES = 128;

    private static final long ALL = 1;

    private final Deque<Mark> marks = new ArrayDeque<>();
    private boolean keepsEarlierIncarnations = true;
    private long settled = Long.MIN_VALUE;

    /** {@code index} is marked from write {@code ioSeq} on. */
    private record Mark(long ioSeq, long index) {}

    /** {@code index}: marked at the start, 0 for none. */
    RecentMarks(long index) {
        marks.addLast(new Mark(0, index));
    }

    public void marked(long ioSeq, long index) {
        marks.addLast(new Mark(ioSeq, index));
    }

    /**
     * A durable store was fetched. Each such snapshot is a whole copy, and a member that only fetches writes so little
     * that they would fill its disk.
     */
    public void keepOnlyNewest() {
        Mark newest = marks.getLast();
        marks.clear();
        marks.addLast(newest);
        keepsEarlierIncarnations = false;
    }

    /** No crash can take write {@code ioSeq}, or one before it, however few writes follow. */
    void settled(long ioSeq) {
        settled = Math.max(settled, ioSeq);
    }

    /** The oldest snapshot that a restart may need when everything up to write {@code durable} is synced. */
    long oldest(long durable) {
        long kept = Math.max(durable - WRITES, settled);
        if (kept < 0 && keepsEarlierIncarnations) {
            // The marks of the previous incarnation are unknown.
            return ALL;
        }
        Mark first = marks.removeFirst();
        while (!marks.isEmpty() && marks.getFirst().ioSeq() <= kept) {
            first = marks.removeFirst();
        }
        marks.addFirst(first);
        return first.index();
    }
}
