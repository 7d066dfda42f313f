package io.concordat.engine.internal.apply;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/** The snapshots wanted outside the schedule, each with its reason and index. Confined to the applying loop. */
final class WantedSnapshots {
    enum Reason {
        /** The protocol waits for a snapshot at exactly this index, or for a refusal. */
        REQUESTED,
        /** The members of a quiet group all take one at exactly this index. */
        QUIET,
        /** The newest snapshot lacks writes that {@code open} has made, so another member must not start from it. */
        OUTDATED,
        /** A move to disk has ended. A start from the newest snapshot would repeat it, and need the old heap. */
        MOVED,
        /** One was due while the state was in quarantine. */
        POSTPONED,
        /** One was due while the writer was not ready. */
        DEFERRED
    }

    private final Map<Reason, Long> indexes = new EnumMap<>(Reason.class);
    private final int stride;

    /** The protocol can use snapshots only at multiples of {@code stride}. */
    WantedSnapshots(int stride) {
        this.stride = stride;
    }

    /** Replaces an earlier wish with the same reason. */
    void add(Reason reason, long index) {
        indexes.put(reason, index);
    }

    /** The reasons for a snapshot at {@code index}, which may end an interval of the schedule. */
    Set<Reason> at(long index, boolean endsInterval) {
        Set<Reason> due = EnumSet.noneOf(Reason.class);
        indexes.forEach((reason, wanted) -> {
            boolean fits =
                    switch (reason) {
                        case REQUESTED, QUIET -> index == wanted;
                        case OUTDATED, MOVED, POSTPONED -> index >= wanted && index % stride == 0;
                        case DEFERRED -> index >= wanted && endsInterval;
                    };
            if (fits) {
                due.add(reason);
            }
        });
        return due;
    }

    /** Any snapshot serves all reasons, except a request for another index. */
    void taken() {
        indexes.keySet().retainAll(Set.of(Reason.REQUESTED));
    }

    /** Execution continues from a snapshot or a base at {@code index}. */
    void continuesFrom(long index, boolean changedByOpen) {
        indexes.remove(Reason.DEFERRED);
        indexes.remove(Reason.OUTDATED);
        if (changedByOpen) {
            add(Reason.OUTDATED, index);
        }
    }
}
