package io.concordat.services.lock;

/**
 * Converts a deadline in cluster time to a time of the local monotonic clock that is certainly before it.
 *
 * <p>Cluster time is not faster than real time. If a command was sent at s and executed at cluster time c, cluster
 * time d is not before s + (d - c), minus the drift of the clocks. With PBFT, a Byzantine primary can gain a fixed
 * surplus once, which is subtracted too. The latest of all these bounds counts.
 */
final class ClusterTimeEstimate {
    private final double pace;
    private final long surplus;
    private double best = Double.NEGATIVE_INFINITY;
    private long origin;
    private boolean known;

    ClusterTimeEstimate(double drift, long surplusNanos) {
        this.pace = 1 - drift;
        this.surplus = surplusNanos;
    }

    void sample(long sentNanos, long clusterNanos) {
        if (!known) {
            origin = sentNanos;
            known = true;
        }
        best = Math.max(best, (sentNanos - origin) - clusterNanos * pace);
    }

    /** {@link Long#MIN_VALUE} before the first sample. */
    long before(long clusterDeadline) {
        return known ? origin + (long) Math.floor(best + clusterDeadline * pace) - surplus : Long.MIN_VALUE;
    }

    /** The least local time in which {@code nanos} of cluster time pass. */
    long shortened(long nanos) {
        return (long) (nanos * pace) - surplus;
    }
}
