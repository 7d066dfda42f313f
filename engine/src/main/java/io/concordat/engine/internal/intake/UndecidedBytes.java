package io.concordat.engine.internal.intake;

/**
 * How many bytes a leader may have proposed and not yet decided: what its links and disks have shown to carry in
 * about a second. All groups of a node share a lane, and nothing overtakes what is in it. So the limit begins small,
 * and only a decision can raise it. Pure.
 */
final class UndecidedBytes {
    /** A shaped link lets a short burst pass at once, so a few fast bytes say little about many. */
    private static final int GROWTH = 8;

    private long limit = WorkWindow.LEAST_BYTES;
    private long tripNanos;

    long limit() {
        return limit;
    }

    /** A batch of {@code own} bytes, proposed while {@code ahead} were undecided, was decided after {@code nanos}. */
    void decided(long ahead, long own, long nanos) {
        if (ahead < WorkWindow.LEAST_BYTES) {
            // No lower limit would have shortened it.
            tripNanos = nanos;
        }
        // More than a trip, so that the links do not idle while a batch is voted on.
        long allowedNanos =
                Math.max(WorkWindow.SLOW_NANOS, Math.min(WorkWindow.BYTES_HORIZON_NANOS, tripNanos / 2 * 3));
        long carried = (long) ((double) (ahead + own) * Math.min(GROWTH, (double) allowedNanos / Math.max(1, nanos)));
        // Fewer bytes than the limit may not have filled the link, so only a late decision lowers it.
        limit = Math.max(nanos > allowedNanos ? WorkWindow.LEAST_BYTES : limit, carried);
    }
}
