package io.concordat.engine.internal.replica.idle;

import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A group's place in the shared heartbeats, for as long as its state stays. {@link SharedHeartbeats} guards it. */
final class QuiescentGroup {
    final int id;
    /** A hash of the state. It includes {@link #id}, so that the sum over all groups is a digest of them. */
    final long state;
    /** Peers that have stopped reporting this state, with the time of their last report. */
    final SortedMap<Integer, Long> lastReports = new TreeMap<>();

    private final Runnable wake;
    private final SortedSet<Integer> confirmed = new TreeSet<>();
    private boolean disturbed;
    private long watchedUntil;

    /**
     * What the replica has missed.
     *
     * @param reports when each peer has last reported the same state
     * @param watchedUntil up to this time the node has run without a pause
     */
    record Missed(SortedMap<Integer, Long> reports, long watchedUntil) {}

    /** {@code wake} is called on any thread, under a lock. It must only post a task. */
    QuiescentGroup(int id, long state, Runnable wake) {
        this.id = id;
        this.state = state;
        this.wake = wake;
    }

    /** Wakes the replica, once until it has taken what it has missed: a Byzantine peer must not fill its queue. */
    void disturb(long watched) {
        if (!disturbed) {
            disturbed = true;
            watchedUntil = watched;
            wake.run();
        }
    }

    /** A peer has begun to report this state, so the replica may be able to sleep. Wakes it once for each peer. */
    void confirm(int node) {
        if (confirmed.add(node)) {
            wake.run();
        }
    }

    boolean disturbed() {
        return disturbed;
    }

    Missed take(SortedMap<Integer, Long> present, long watched) {
        SortedMap<Integer, Long> reports = new TreeMap<>(lastReports);
        reports.putAll(present);
        lastReports.clear();
        Missed missed = new Missed(reports, disturbed ? watchedUntil : watched);
        disturbed = false;
        return missed;
    }
}
