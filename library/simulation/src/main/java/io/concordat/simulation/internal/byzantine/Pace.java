package io.concordat.simulation.internal.byzantine;

/** Spreads a flood evenly over the ticks of a replica. A pause of the replica is not made up for. */
final class Pace {
    private static final long SECOND = 1_000_000_000;
    private static final long LONGEST_TICK = SECOND / 10;

    private long last = -1;
    private long owed;

    /** How many actions are due, if each counts as {@code messagesEach} of the flood's messages. */
    long due(ByzantineReplica replica, int messagesEach) {
        long passed = last < 0 ? 0 : Math.min(replica.now() - last, LONGEST_TICK);
        last = replica.now();
        owed += passed * replica.context.messagesPerSecond();
        long due = owed / (messagesEach * SECOND);
        owed %= messagesEach * SECOND;
        return due;
    }
}
