package io.concordat.raft;

/**
 * The time by which a replica judges its peers and its disk. The engine lets ticks wait as their answers do, so when
 * ticks come late, the answers may have arrived without being read. Therefore no more than a fixed time counts from one
 * tick to the next. A paused, cold or overloaded replica is patient by itself, and every timeout still ends after some
 * ticks.
 *
 * <p>A tick counts for as long as the next one may take if it is on time. A replica that may rest ticks seldom, so that
 * is a quarter of the election timeout, less the time for which its node leaves messages unread. It asks for a tick
 * every 10 ms during an election, as a leader with unfinished work, and shortly before a timeout ends.
 *
 * <p>Timers hold real times, and are postponed by what this clock loses. Leases and heartbeats never use it.
 */
final class OwnClock {
    private static final long TICK_NANOS = 10_000_000;
    private static final int TICKS_PER_TIMEOUT = 50;

    private final long mostPerTick;
    private final long mostWhenBusy;
    private long unread;
    private boolean started;
    /** Time after this does not count until the next tick. */
    private long countsUntil;

    OwnClock(RaftConfig config) {
        this.mostPerTick = config.mostPerTickNanos();
        this.mostWhenBusy = Math.min(mostPerTick, Math.max(TICK_NANOS, config.electionNanos() / TICKS_PER_TIMEOUT));
    }

    /** Holds from the next tick on. */
    void readsLate(long nanos) {
        unread = nanos;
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
    void ticked(long nanos, boolean busy) {
        long mostAtRest = Math.max(mostWhenBusy, mostPerTick - unread);
        long until = nanos + (busy ? mostWhenBusy : mostAtRest);
        countsUntil = started && !busy ? Math.max(countsUntil, until) : until;
        started = true;
    }
}
