package io.concordat.pbft;

/**
 * How much longer an agreement may take, because other groups of this node have work too. They share its cores and
 * connections. Without this allowance, a burst in many groups ends all their views at once, and the changes of view and
 * the repeated messages then keep the node overloaded.
 */
final class Crowding {
    /** So many busy groups are expected to finish within one request timeout. */
    private static final int GROUPS_PER_TIMEOUT = 4;

    private static final int LARGEST_FACTOR = 16;

    private final long requestNanos;
    private int due = 1;
    private int factor = 1;
    private long changedAt;

    Crowding(long requestNanos) {
        this.requestNanos = requestNanos;
    }

    void busyGroups(int groups) {
        due = Math.max(1, Math.min(LARGEST_FACTOR, groups / GROUPS_PER_TIMEOUT));
    }

    /** The factor falls by one per request timeout, because the last requests of a burst have waited longest. */
    void tick(long now) {
        if (due >= factor) {
            factor = due;
            changedAt = now;
        } else {
            long steps = (now - changedAt) / requestNanos;
            factor = (int) Math.max(due, factor - steps);
            changedAt += steps * requestNanos;
        }
    }

    /** 1 on a node with few busy groups. */
    int factor() {
        return factor;
    }
}
