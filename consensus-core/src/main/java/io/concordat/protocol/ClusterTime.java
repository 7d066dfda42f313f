package io.concordat.protocol;

/**
 * Cluster time at one replica: the last agreed time, plus the time on its monotonic clock since the present leader
 * began. The leader proposes it. It does not advance between leaders, so that a failover ends no lease, and it does not
 * depend on wall clocks.
 *
 * <p>Under PBFT the other replicas bound what a Byzantine primary can do. A replica compares each new proposal b with
 * every earlier proposal a that it has accepted: b may be later than a by the time on its own clock in between, plus
 * {@link #SURPLUS_NANOS}, plus 1/128. Any two quorums share a correct replica, so the bound holds for any two decided
 * batches, over all views, and clients can rely on it. All times are in nanoseconds. Confined to one loop.
 */
public final class ClusterTime {
    /** Allowance for one proposal reaching a replica faster than an earlier one. */
    public static final long SURPLUS_NANOS = 500_000_000;

    /**
     * By how much a clock may run fast or slow, in parts per million. chrony slews by up to 83,333 by default, and the
     * rest is for the error of the hardware.
     */
    public static final long SLEW_PPM = 85_000;

    /**
     * The part of a lease that its holder does not use. It covers a holder whose clock is slow by {@link #SLEW_PPM},
     * members whose clocks are fast by as much, and the 1/128 that a Byzantine primary can add.
     */
    public static final double LEASE_MARGIN = 0.17;

    private static final int DRIFT = 128;
    /** Replicas of a new cluster start at different times. No lease exists yet that could end too early. */
    private static final long FIRST_START_NANOS = 60_000_000_000L;

    private long base;
    private long at;
    private long agreed;
    private long least;
    private long leastAt;
    private long limit;
    private long limitAt;
    private long proposed;
    private long acceptable = Long.MAX_VALUE;
    private long acceptableAt;

    /** @param agreedNanos the time of the last log entry */
    public ClusterTime(long agreedNanos, long now) {
        this.agreed = agreedNanos;
        started(now);
    }

    public void started(long now) {
        limit = agreed + (agreed == 0 ? FIRST_START_NANOS : SURPLUS_NANOS);
        limitAt = now;
        begin(now);
    }

    /** As {@link #started}, after a restart or a handover. The surplus may have been used already. */
    public void continued(long now) {
        started(now);
        limit = agreed == 0 ? limit : agreed;
    }

    /** A new leader or view begins. The bound on proposals stays, so that a second leader gets no second surplus. */
    public void begin(long now) {
        base = agreed;
        at = now;
        least = agreed;
        leastAt = now;
        proposed = agreed;
        acceptable = Long.MAX_VALUE;
    }

    /** A batch with this time was decided. */
    public void agreed(long nanos, long now) {
        agreed = Math.max(agreed, nanos);
        if (nanos > at(now)) {
            base = nanos;
            at = now;
        }
        proposed = Math.max(proposed, nanos);
        if (nanos > expected(now)) {
            least = nanos;
            leastAt = now;
        }
        follow(nanos, now);
    }

    /** A quorum votes for this time. No surplus is added: repeated surpluses would let a leader run ahead. */
    public void follow(long nanos, long now) {
        if (nanos > limit(now)) {
            limit = nanos;
            limitAt = now;
        }
    }

    /** This replica proposes a new batch with this time, or votes for it. */
    public void accepted(long nanos, long now) {
        proposed = Math.max(proposed, nanos);
        if (nanos + SURPLUS_NANOS < limit(now)) {
            limit = nanos + SURPLUS_NANOS;
            limitAt = now;
        }
    }

    /** Excludes the last {@code nanos} before {@code now}, in which no client could renew a lease. */
    public void skip(long nanos, long now) {
        at = Math.min(now, at + nanos);
    }

    /**
     * Expects no progress of the leader's time for the last {@code nanos} before {@code now}. A busy replica reads
     * proposals late, which lowers its {@link #limit}. It must not demand the time that it has made the leader lose.
     */
    public void excuse(long nanos, long now) {
        leastAt = Math.min(now, leastAt + nanos);
    }

    /**
     * The latest time for which a quorum votes now. It is behind the leader's time if a proposal reached the other
     * replicas late, because they measure from its arrival.
     */
    public void acceptable(long nanos, long now) {
        acceptable = nanos;
        acceptableAt = now;
    }

    /** The time to propose now. */
    public long at(long now) {
        long own = base + Math.max(0, now - at);
        return acceptable == Long.MAX_VALUE
                ? own
                : Math.max(proposed, Math.min(own, acceptable + Math.max(0, now - acceptableAt)));
    }

    /** The last agreed time. */
    public long agreed() {
        return agreed;
    }

    /** The earliest time at which a correct leader can be now. */
    public long expected(long now) {
        long advance = Math.max(0, now - leastAt);
        return least + advance - advance / DRIFT;
    }

    /** Whether this time is not before the agreed one, and acceptable now or soon: see {@link #limit}. */
    public boolean plausible(long proposed, long now) {
        return proposed >= agreed && proposed <= limit(now) + SURPLUS_NANOS;
    }

    /** The latest time of a new proposal for which this replica may vote now. */
    public long limit(long now) {
        long advance = Math.max(0, now - limitAt);
        return limit + advance + advance / DRIFT;
    }
}
