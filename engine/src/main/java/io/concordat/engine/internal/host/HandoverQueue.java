package io.concordat.engine.internal.host;

import java.util.Collection;
import java.util.TreeSet;

/**
 * Lets the idle groups of a node follow a change a few at a time, in the order of their numbers. A group that a client
 * uses does not wait here, so its pause is its own handover, and not those of all groups. Thread-safe.
 */
final class HandoverQueue {
    /** The first groups may lack a quorum. After each such time without a handover, as many more are admitted. */
    private static final long STALL_NANOS = 1_000_000_000;

    private final int atOnce;
    private final TreeSet<Integer> behind = new TreeSet<>();
    private long movedAt;

    HandoverQueue(int atOnce) {
        this.atOnce = atOnce;
    }

    /** Group 0 has decided an epoch that {@code groups} have yet to enter. */
    synchronized void begin(Collection<Integer> groups, long now) {
        behind.clear();
        behind.addAll(groups);
        movedAt = now;
    }

    synchronized boolean admits(int group, long now) {
        long admitted = atOnce * (1 + Math.max(0, now - movedAt) / STALL_NANOS);
        return behind.stream().limit(admitted).filter(first -> first < group).count() < admitted;
    }

    /** {@code group} has entered that epoch. Returns the group that gets its place, or 0 for none. */
    synchronized int entered(int group, long now) {
        boolean hadPlace = behind.stream().limit(atOnce).anyMatch(first -> first == group);
        if (behind.remove(group)) {
            movedAt = now;
        }
        return hadPlace ? behind.stream().skip(atOnce - 1L).findFirst().orElse(0) : 0;
    }
}
