package io.concordat.engine.internal.replica.idle;

/**
 * How often a replica gets ticks. All legal transitions:
 *
 * <pre>
 *   WAKING, BUSY,    → BUSY      at a tick: it has work, or its protocol needs precise ticks
 *   RESTING, ASLEEP  → RESTING   at a tick: it has no work
 *                    → QUEUED    at a tick: it needs a turn, and none is free
 *   RESTING          → ASLEEP    all connected voters report its own state
 *   RESTING, ASLEEP  → WAKING    it has got work; ASLEEP also: a voter no longer reports that state
 *   QUEUED           → WAKING    it has got a turn, or needs none any more
 *   any              → STOPPED   it has left its epoch, or the node stops
 * </pre>
 */
public enum Activity {
    /** The next tick comes within 10 ms, and decides what follows. Every replica begins here. */
    WAKING,
    /** Ticks come every 10 ms, or as seldom as the {@link ReadingDelay} demands. */
    BUSY,
    /** About one tick per heartbeat. */
    RESTING,
    /** One tick in 30 s, and ticks for its timers. The node sends its heartbeats: see {@link Quiescence}. */
    ASLEEP,
    /** No tick until it has its {@link ElectionTurn}. */
    QUEUED,
    STOPPED;

    /** Whether {@code next} may follow this activity; see the table above. */
    boolean mayBecome(Activity next) {
        return switch (next) {
            case BUSY, RESTING, QUEUED -> this != QUEUED && this != STOPPED;
            case ASLEEP -> this == RESTING;
            case WAKING -> this == RESTING || this == ASLEEP || this == QUEUED;
            case STOPPED -> true;
        };
    }

    /** Whether the replica sends no heartbeats of its own. */
    public boolean skipsTicks() {
        return this == ASLEEP || this == QUEUED;
    }
}
