package io.concordat.engine.internal.replica.idle;

/** One replica's place in the {@link ElectionTurns}. Confined to the loop. */
final class TurnClaim {
    private enum Place {
        NONE,
        IN_QUEUE,
        HOLDING
    }

    private final ElectionTurns turns;
    private final Runnable granted;
    private Place place = Place.NONE;
    private long since;

    /** {@code granted} runs on any thread when a wait has ended. The replica then calls {@link #take} again. */
    TurnClaim(ElectionTurns turns, Runnable granted) {
        this.turns = turns;
        this.granted = granted;
    }

    boolean held() {
        return place == Place.HOLDING;
    }

    boolean heldFor(long nanos, long now) {
        return held() && now - since >= nanos;
    }

    /** Takes a turn or a place in the queue, unless the replica holds a turn. */
    void take(long now, int weight) {
        if (!held()) {
            place = turns.take(granted, weight) ? Place.HOLDING : Place.IN_QUEUE;
            since = now;
        }
    }

    /** See {@link ElectionTurns#takeSpare}. */
    void takeSpare(long now, int weight) {
        if (!held()) {
            place = turns.takeSpare(granted, weight) ? Place.HOLDING : Place.IN_QUEUE;
            since = now;
        }
    }

    /** Returns whether the replica has got a turn ahead of the queue. */
    boolean takeAhead(long now, int weight) {
        boolean taken = turns.takeAhead(granted, weight);
        if (taken) {
            place = Place.HOLDING;
            since = now;
        }
        return taken;
    }

    /** Gives up the turn or the place in the queue. */
    void release() {
        if (place != Place.NONE) {
            place = Place.NONE;
            turns.release(granted);
        }
    }
}
