package io.concordat.raft;

/**
 * The time by which a replica judges its peers and its disk. A tick waits in the same queue as their answers, so when
 * ticks come late, the answers may have arrived without being read. Therefore no more than a fixed time counts from one
 * tick to the next. A paused, cold or overloaded replica is patient by itself, and every timeout still ends after some
 * ticks.
 *
 * <p>Timers hold real times, and are postponed by what this clock loses. Leases and heartbeats never use it.
 */
final class OwnClock {
    private final long mostPerTick;
    private boolean started;
    /** Time after this does not count until the next tick. */
    private long countsUntil;

    OwnClock(long mostPerTickNanos) {
        this.mostPerTick = mostPerTickNanos;
    }

    /** Returns how much of the time since the last call does not count. */
    long lost(long now) {
        if (!started || now <= countsUntil) {
            return 0;
        }
        long lost = now - countsUntil;
        countsUntil = now;
        return lost;
    }

    /** A tick has come at {@code nanos}, or was skipped on purpose. */
    void ticked(long nanos) {
        countsUntil = started ? Math.max(countsUntil, nanos + mostPerTick) : nanos + mostPerTick;
        started = true;
    }
}
