package io.concordat.engine.internal.order.clocks;

/**
 * What this node knows of a peer's wall clock: by how much it is ahead of this node's monotonic clock. The peer has
 * read its clock at some time between the question and the answer, so that is an interval as wide as the round trip.
 * All values are milliseconds, and times are on this node's monotonic clock.
 */
record Reading(long least, long most, long askedAt, long answeredAt) {
    /** Monotonic clocks differ in their pace by at most one part in this many, as leases assume too. */
    private static final long DRIFT = 100;
    /** Clocks that are this close count as equal. */
    private static final long PRECISION = 100;

    static Reading of(long wallMillis, long askedAt, long answeredAt) {
        return new Reading(wallMillis - answeredAt, wallMillis - askedAt, askedAt, answeredAt);
    }

    /** An answer that has waited on a slow link keeps the precision of earlier ones, unless the clock was set since. */
    Reading after(Reading earlier) {
        long drift = (answeredAt - earlier.answeredAt) / DRIFT + 1;
        long from = Math.max(least, earlier.least - drift);
        long to = Math.min(most, earlier.most + drift);
        return from <= to ? new Reading(from, to, askedAt, answeredAt) : this;
    }

    /**
     * The best guess of the peer's offset. It is this node's {@code own} unless the reading shows a difference, so a
     * slow link between two right clocks adds no error.
     */
    long offset(long own) {
        return own >= least - PRECISION && own <= most + PRECISION ? own : least + (most - least) / 2;
    }
}
