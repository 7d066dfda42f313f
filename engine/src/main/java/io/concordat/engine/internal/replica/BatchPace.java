package io.concordat.engine.internal.replica;

/**
 * When a leader proposes a batch that is not full. Each batch costs every member messages, signatures and a sync, so
 * while two are undecided, the commands of independent clients wait and share the next one. With only one, the two
 * bundles that a session has in flight would wait for each other. A batch with more bundles than that shows that many
 * clients send, so the next one waits for its decision. On a slow link no command waits longer than {@link
 * #LONGEST_WAIT_NANOS}. Confined to the loop.
 */
final class BatchPace {
    static final long LONGEST_WAIT_NANOS = 20_000_000;

    private static final int BUNDLES_OF_ONE_SESSION = 2;

    private boolean crowded;
    private long newest;
    private long beforeNewest;
    private long proposedAt;

    /** Whether a batch may be proposed now; the entries up to {@code decided} are committed. */
    boolean allows(long now, long decided) {
        return (crowded ? newest : beforeNewest) <= decided || now - proposedAt >= LONGEST_WAIT_NANOS;
    }

    void proposed(long now, int bundles) {
        crowded = bundles > BUNDLES_OF_ONE_SESSION;
        proposedAt = now;
    }

    void accepted(long index) {
        beforeNewest = newest;
        newest = index;
    }

    /** The proposals may be lost. */
    void leaderChanged() {
        newest = 0;
        beforeNewest = 0;
    }
}
