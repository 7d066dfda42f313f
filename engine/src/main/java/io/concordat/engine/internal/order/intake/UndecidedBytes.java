package io.concordat.engine.internal.order.intake;

/**
 * How many bytes a leader may have proposed and not yet decided: what its links and disks have shown to carry in
 * about a second. All groups of a node share a lane, and nothing overtakes what is in it. So the limit begins small,
 * and only a decision can raise it. Pure.
 */
final class UndecidedBytes {
    /** A shaped link lets a short burst pass at once, so a few fast bytes say little about many. */
    private static final int GROWTH = 8;

    private static final int NEARLY_EMPTY_BYTES = 4 << 10;

    /** The most that one decision has proved, in this period and in the one before. */
    private long proved;

    private long provedBefore;
    private long periodEndsAt = Long.MIN_VALUE;
    private long tripNanos;

    /** What a decision takes whatever its size: the shorter of two small ones, because one may have met a stall. */
    private long emptyNanos;

    private long lastEmptyNanos = Long.MAX_VALUE;

    long limit() {
        return Math.max(WorkWindow.LEAST_BYTES, Math.max(proved, provedBefore));
    }

    /** Proofs do not last, because the next quorum may need a thinner link. */
    void tick(long now) {
        if (now >= periodEndsAt) {
            provedBefore = now - WorkWindow.BYTES_HORIZON_NANOS >= periodEndsAt ? 0 : proved;
            proved = 0;
            periodEndsAt = now + WorkWindow.BYTES_HORIZON_NANOS;
        }
    }

    /** A batch of {@code own} bytes, proposed while {@code ahead} were undecided, was decided after {@code nanos}. */
    void decided(long ahead, long own, long nanos) {
        if (ahead + own < NEARLY_EMPTY_BYTES) {
            emptyNanos = Math.min(WorkWindow.SLOW_NANOS, Math.min(lastEmptyNanos, nanos));
            lastEmptyNanos = nanos;
        }
        if (ahead < WorkWindow.LEAST_BYTES) {
            // No lower limit would have shortened it.
            tripNanos = nanos;
        }
        double inOneSecond = (double) WorkWindow.SLOW_NANOS / Math.max(1, nanos - emptyNanos);
        // More than a trip, so that the links do not idle while a large batch is voted on.
        double inTrips = Math.min((double) WorkWindow.BYTES_HORIZON_NANOS, 1.5 * tripNanos) / Math.max(1, nanos);
        double factor = Math.min(GROWTH, Math.max(inOneSecond, inTrips));
        long carried = (long) (factor * (ahead + own));
        // Fewer bytes than the limit may not have filled the link, so only a late decision lowers it at once.
        boolean late = factor < 1;
        proved = late ? carried : Math.max(proved, carried);
        provedBefore = late ? 0 : provedBefore;
    }
}
