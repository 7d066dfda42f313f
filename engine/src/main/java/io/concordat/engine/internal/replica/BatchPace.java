package io.concordat.engine.internal.replica;

/**
 * When a leader proposes a batch that is not full. Each batch costs every member messages, signatures and a sync, so
 * the commands of independent clients wait for the agreements under way and share the next one. On a slow link that
 * would double their latency, so none waits longer than {@link #LONGEST_WAIT_NANOS}. Confined to the loop.
 */
final class BatchPace {
    static final long LONGEST_WAIT_NANOS = 20_000_000;
    /** With one, the two bundles that a session has in flight would wait for each other. */
    private static final int UNDECIDED = 2;

    private long newest;
    private long proposedAt;

    /** Whether a batch may be proposed now; the entries up to {@code decided} are committed. */
    boolean allows(long now, long decided) {
        return newest - decided < UNDECIDED || now - proposedAt >= LONGEST_WAIT_NANOS;
    }

    void proposed(long now) {
        proposedAt = now;
    }

    void accepted(long index) {
        newest = index;
    }

    /** The proposals may be lost. */
    void leaderChanged() {
        newest = 0;
    }
}
