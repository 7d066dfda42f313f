package io.concordat.engine.internal.clocks;

import io.concordat.batch.internal.BatchDate;
import io.concordat.runtime.internal.Invariant;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows of a peer's wall clock: by how much it is ahead of this node's monotonic clock. The peer has
 * read its clock at some time between the question and the answer, so that is an interval as wide as the round trip.
 * All values are milliseconds, and times are on this node's monotonic clock.
 *
 * @param wordAhead by how much the date that the peer calls agreed is ahead of its wall clock; null if it knows none
 * @param disputes whether it has seen two carried dates that differ
 */
record Reading(Offsets clock, @Nullable Long wordAhead, boolean disputes, long askedAt, long answeredAt) {
    /** Stands in place of an agreed date. Release 0.15 takes it for none. */
    static final long DISPUTED = -1;

    /** Clocks differ in their pace by at most one part in this many: chrony slews each by up to a twelfth. */
    private static final long DRIFT = 5;

    static Reading of(long wallMillis, long agreedMillis, long askedAt, long answeredAt) {
        Invariant.check(askedAt <= answeredAt, "a clock was asked at %d, after its answer at %d", askedAt, answeredAt);
        long wall = BatchDate.nearest(wallMillis);
        Long wordAhead = BatchDate.isDate(agreedMillis) ? agreedMillis - wall : null;
        return new Reading(
                new Offsets(wall - answeredAt, wall - askedAt),
                wordAhead,
                agreedMillis == DISPUTED,
                askedAt,
                answeredAt);
    }

    /** An answer that has waited on a slow link keeps the precision of earlier ones, unless the clock was set since. */
    Reading after(Reading earlier) {
        Invariant.check(earlier.askedAt <= askedAt, "a reading of %d replaces one of %d", askedAt, earlier.askedAt);
        long drift = (answeredAt - earlier.answeredAt) / DRIFT + 1;
        long from = Math.max(clock.least(), earlier.clock.least() - drift);
        long to = Math.min(clock.most(), earlier.clock.most() + drift);
        return from <= to ? new Reading(new Offsets(from, to), wordAhead, disputes, askedAt, answeredAt) : this;
    }

    /** This reading if the monotonic clock may have stood still for {@code lost} since the question. */
    Reading afterLosing(long lost) {
        Invariant.check(lost >= 0, "lost time can only widen a reading");
        long most = Math.min(clock.most() + lost, BatchDate.nearest(Long.MAX_VALUE) - askedAt);
        return new Reading(new Offsets(clock.least(), most), wordAhead, disputes, askedAt, answeredAt);
    }

    boolean confirms(Offsets date) {
        Offsets word = word();
        return clock.agreesWith(date) || (word != null && word.agreesWith(date));
    }

    /** The date that the peer calls agreed; null if it knows none. */
    @Nullable
    Offsets word() {
        return wordAhead == null ? null : new Offsets(clock.least() + wordAhead, clock.most() + wordAhead);
    }
}
