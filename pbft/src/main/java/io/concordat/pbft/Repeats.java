package io.concordat.pbft;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * When one member gets again what its beats show as missing. A missing message is usually still queued, not lost, and
 * each copy makes that queue longer. So a repeat needs a gap that has lasted, or a new connection. Each further repeat
 * waits twice as long, up to 2 T. A wait begins when the last copy can have left, which is after the own disk has
 * synced what was written before it.
 */
final class Repeats {
    private final long requestNanos;
    private final Map<Subject, Gap> gaps = new EnumMap<>(Subject.class);
    private final OwnWrites writes;
    private final Set<Subject> lost = EnumSet.noneOf(Subject.class);

    /** What can be missing, and the first wait for it in eighths of T. Long messages wait longer. */
    enum Subject {
        VOTES(1),
        CHECKPOINTS(1),
        PROPOSALS(4),
        /** The sender's own VIEW-CHANGE or NEW-VIEW. */
        VIEW(4),
        /** The NEW-VIEW of another member, which has not delivered it. */
        RELAYED_VIEW(16);

        private final int eighths;

        Subject(int eighths) {
            this.eighths = eighths;
        }

        /** Whether it shares its lane with batches, so that its waits count on {@link PeerContact#linkTime}. */
        boolean isLong() {
            return this != VOTES && this != CHECKPOINTS;
        }
    }

    private record Gap(long view, long index, long since, long pause, long afterWrite) {}

    Repeats(long requestNanos, OwnWrites writes) {
        this.writes = writes;
        this.requestNanos = requestNanos;
    }

    /** What was sent until now has not arrived. */
    void allLost() {
        lost.addAll(EnumSet.allOf(Subject.class));
    }

    /** A newer message has replaced the one that was lost, and leaves on the present connection. */
    void replaced(Subject subject) {
        lost.remove(subject);
    }

    /** A beat was answered. Later gaps concern messages that were sent over the new connection. */
    void answered() {
        lost.clear();
    }

    /** Whether to send {@code subject} now, which the member lacks at this view and index. If so, it counts as sent. */
    boolean take(Subject subject, long view, long index, long now) {
        long first = requestNanos / 8 * subject.eighths;
        Gap gap = gaps.get(subject);
        if (gap != null && (gap.view() != view || gap.index() != index)) {
            gap = null;
        }
        // Even after a new connection: a copy that still waits for the disk will use that one.
        if (gap != null && !writes.isSynced(gap.afterWrite())) {
            gaps.put(subject, new Gap(view, index, now, gap.pause(), gap.afterWrite()));
            return false;
        }
        if (gap == null || lost.contains(subject)) {
            gaps.put(subject, new Gap(view, index, now, first, writes.last()));
            return lost.contains(subject) && subject != Subject.RELAYED_VIEW;
        }

        if (now - gap.since() < gap.pause()) {
            return false;
        }
        gaps.put(subject, new Gap(view, index, now, 2 * Math.min(requestNanos, gap.pause()), writes.last()));
        return true;
    }
}
