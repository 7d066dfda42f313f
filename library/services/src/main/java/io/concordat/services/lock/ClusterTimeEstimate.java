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
    private double best = Double.NEGATIVE_INFINITY;
    private long origin;
    private boolean known;

    ClusterTimeEstimate(double drift) {
        this.pace = 1 - drift;
    }

    /** {@code surplusNanos} is that of the protocol which has executed the command. */
    void sample(long sentNanos, long clusterNanos, long surplusNanos) {
        if (!known) {
            origin = sentNanos;
            known = true;
        }
        best = Math.max(best, (sentNanos - origin) - clusterNanos * pace - surplusNanos);
    }

    /** {@link Long#MIN_VALUE} before the first sample. */
    long before(long clusterDeadline) {
        return known ? origin + (long) Math.floor(best + clusterDeadline * pace) : Long.MIN_VALUE;
    }

    /** The least local time in which {@code nanos} of cluster time pass. */
    long shortened(long nanos, long surplusNanos) {
        return (long) (nanos * pace) - surplusNanos;
    }
}
