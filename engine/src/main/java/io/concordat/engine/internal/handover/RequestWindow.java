package io.concordat.engine.internal.handover;

import java.util.List;
import java.util.TreeMap;

/**
 * How many requests of a learner may be under way. As in TCP Vegas, that is what the links carry in a trip, and a
 * margin that lets it grow. The answers of each voter give an estimate of their own, and the median counts. So once
 * all voters have answered, neither a faulty one nor a single near one decides. Pure.
 */
final class RequestWindow {
    /** Over a shorter trip, overlapping requests would gain little, and cost duplicates. */
    private static final long NEAR_NANOS = 50_000_000;

    private final TreeMap<Integer, Estimate> estimates = new TreeMap<>();

    /** {@code tripNanos}: of an answer that waits in no queue; 0 if overlapping requests would not help. */
    private record Estimate(long tripNanos, int size) {}

    int size() {
        List<Integer> sorted =
                estimates.values().stream().map(Estimate::size).sorted().toList();
        return sorted.isEmpty() ? 1 : sorted.get(sorted.size() / 2);
    }

    /** Entries came after {@code nanos}, {@code idleNanos} of them without a transfer, as one of so many requests. */
    void answered(int voter, int together, long nanos, long idleNanos) {
        Estimate last = estimates.get(voter);
        // On a thin link the time is mostly the answer's own transfer.
        boolean distant = idleNanos > NEAR_NANOS + nanos / 4;
        long trip = together > 1 && last != null ? Math.min(last.tripNanos(), nanos) : distant ? nanos : 0;
        estimates.put(voter, new Estimate(trip, 1 + (int) (1.5 * together * trip / nanos)));
    }

    void hadNothing(int voter) {
        estimates.computeIfPresent(voter, (key, last) -> new Estimate(last.tripNanos(), Math.max(1, last.size() / 2)));
    }

    void forget(int voter) {
        estimates.remove(voter);
    }
}
