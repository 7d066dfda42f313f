package io.concordat.simulation.internal.invariants;

/** What lets a caller see its own writes in a stale read at any member. */
public final class PositionInvariants {
    private final Checks checks;
    private long executed;
    private long reads;

    PositionInvariants(Checks checks) {
        this.checks = checks;
    }

    /** A replica has finished the batch at {@code index}. */
    public void settled(long index) {
        executed = Math.max(executed, index);
    }

    /** A client has {@code position} after a reply from the batch at {@code index}. */
    public void replied(long index, long position) {
        checks.require(
                position >= index,
                "position-covers-replies",
                () -> "a client has position " + position + " after a reply from index " + index);
        // Large results leave before the end of their batch.
        checks.require(
                position <= executed + 1,
                "position-is-reachable",
                () -> "a client has position " + position + ", but no replica has passed index " + executed);
    }

    public void read(int node, long position, long index) {
        reads++;
        checks.require(
                index >= position,
                "stale-read-reaches-position",
                () -> "node " + node + " answers a read for position " + position + " at index " + index);
    }

    /** How many stale reads were answered. */
    public long reads() {
        return reads;
    }
}
