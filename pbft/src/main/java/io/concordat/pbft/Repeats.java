package io.concordat.pbft;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * When one member gets again what its beats show as missing. A missing message is usually still queued, not lost, and
 * each copy makes that queue longer. So a repeat needs a gap that has lasted, or a new connection. Each further repeat
 * waits longer, up to a limit. A wait begins when the last copy can have left, which is after the own disk has synced
 * what was written before it.
 */
final class Repeats {
    private final long requestNanos;
    private final Map<Subject, Gap> gaps = new EnumMap<>(Subject.class);
    private final OwnWrites writes;
    private final Set<Subject> lost = EnumSet.noneOf(Subject.class);

    /** What can be missing, and the waits for it in eighths of T. The last wait recurs. Long messages wait longer. */
    @SuppressWarnings("ImmutableEnumChecker") // the array is private and never written
    enum Subject {
        VOTES(1, 2, 4, 8, 16),
        CHECKPOINTS(1, 2, 4, 8, 16),
        PROPOSALS(4, 8, 16),
        VIEW_CHANGE(4, 8, 16),
        /**
         * The sender's own. Two repeats fit into the patience of a new view. After them, each backup that has it relays
         * it, so a member that still lacks it is probably busy with the earlier copies.
         */
        NEW_VIEW(4, 8, 32),
        /** The NEW-VIEW of another member, which has not delivered it. */
        RELAYED_VIEW(16);

        private final int[] eighths;

        Subject(int... eighths) {
            this.eighths = eighths;
        }

        /** Whether it shares its lane with batches, so that its waits count on {@link PeerContact#linkTime}. */
        boolean isLong() {
            return this != VOTES && this != CHECKPOINTS;
        }
    }

    private record Gap(long view, long index, long since, int step, long afterWrite) {}

    Repeats(long requestNanos, OwnWrites writes) {
        this.writes = writes;
        this.requestNanos = requestNanos;
    }

    /** What was sent until now has not arrived. */
    void allLost() {
        lost.addAll(EnumSet.allOf(Subject.class));
    }

    /** The newest VIEW-CHANGE or NEW-VIEW leaves on the present connection, and replaces those that were lost. */
    void viewReplaced() {
        lost.remove(Subject.VIEW_CHANGE);
        lost.remove(Subject.NEW_VIEW);
    }

    /** A beat was answered. Later gaps concern messages that were sent over the new connection. */
    void answered() {
        lost.clear();
    }

    /** Whether to send {@code subject} now, which the member lacks at this view and index. If so, it counts as sent. */
    boolean take(Subject subject, long view, long index, long now) {
        Gap gap = gaps.get(subject);
        if (gap != null && (gap.view() != view || gap.index() != index)) {
            gap = null;
        }
        // Even after a new connection: a copy that still waits for the disk will use that one.
        if (gap != null && !writes.isSynced(gap.afterWrite())) {
            gaps.put(subject, new Gap(view, index, now, gap.step(), gap.afterWrite()));
            return false;
        }
        if (gap == null || lost.contains(subject)) {
            gaps.put(subject, new Gap(view, index, now, 0, writes.last()));
            return lost.contains(subject) && subject != Subject.RELAYED_VIEW;
        }

        if (now - gap.since() < requestNanos / 8 * subject.eighths[gap.step()]) {
            return false;
        }
        int step = Math.min(gap.step() + 1, subject.eighths.length - 1);
        gaps.put(subject, new Gap(view, index, now, step, writes.last()));
        return true;
    }
}
