package io.concordat.runtime.internal;

import io.concordat.runtime.HostRuntime.Clock;

/**
 * Counts the time that a monotonic clock loses while its host is suspended, because leases run on elsewhere.
 *
 * <p>NTP slews the monotonic clock and the wall clock alike, so their difference changes only with a suspension or with
 * a step of the wall clock. A step forward cannot be told from a suspension, and counts as one: the holder of a lease
 * then gives it up early, which is safe. So only holders may use this time, and never those who grant. Thread-safe.
 */
public final class Suspensions {
    private static final long MILLI = 1_000_000;

    /** How far a wall clock may lag because it advances in ticks. Each tick would otherwise count as a step. */
    private static final long TICK_NANOS = 20 * MILLI;

    private volatile Count count;

    /** {@code offset}: the wall clock minus the monotonic clock, as far as the readings have shown it. */
    private record Count(long offset, long lostNanos) {}

    public Suspensions(Clock clock) {
        long wall = clock.wallMillis() * MILLI;
        count = new Count(wall - clock.monotonicNanos(), 0);
    }

    /** The monotonic time of {@code clock}, plus all that it has lost. It never decreases. */
    public long leaseNanos(Clock clock) {
        Count known = count;
        long now = clock.monotonicNanos();
        long lag = now + known.offset - clock.wallMillis() * MILLI;
        return lag >= 0 && lag <= TICK_NANOS ? now + known.lostNanos : recount(clock);
    }

    /** The time that was lost before the last call of {@link #leaseNanos}. */
    public long lostNanos() {
        return count.lostNanos;
    }

    /** The wall clock is read between two monotonic readings, so that a paused thread does not see a step. */
    private synchronized long recount(Clock clock) {
        long before = clock.monotonicNanos();
        long wall = clock.wallMillis() * MILLI;
        long after = clock.monotonicNanos();
        long gained = wall - after - count.offset;
        long fallen = count.offset - (wall + TICK_NANOS - before);
        if (gained > 0) {
            count = new Count(count.offset + gained, count.lostNanos + gained);
        } else if (fallen > 0) {
            count = new Count(count.offset - fallen, count.lostNanos);
        }
        return after + count.lostNanos;
    }
}
