package io.concordat.engine.internal.order.intake;

import io.concordat.pacing.internal.Overlap;

/**
 * When a leader proposes a batch that is not full, unless {@link Overlap} permits it sooner. Each batch costs every
 * member messages, signatures and a sync, so while two are undecided, commands wait and share the next one. With only
 * one, the two bundles that a session has in flight would wait for each other.
 *
 * <p>A batch of several sessions shows a crowd. The next one waits for its decision, and then for as many bundles as it
 * had: its clients would otherwise just miss that batch. This wait lasts no longer than the decision took, and only
 * until {@link #ENOUGH_BUNDLES} wait.
 *
 * <p>Without a decision the next batch follows after {@link #LONGEST_WAIT_NANOS}. More batches would only lengthen a
 * queue, so it follows no sooner than {@link WorkWindow#queuedNanos}. Confined to the loop.
 */
public final class BatchPace {
    public static final long LONGEST_WAIT_NANOS = Overlap.BUSY_GAP_NANOS;

    /** Their own signatures cost several times as much as a batch, so waiting for more would only leave cores idle. */
    static final int ENOUGH_BUNDLES = 24;

    /** The bundles of the newest batch; 0 if it has at most one session. */
    private int crowd;
    /** How many waiting bundles end the wait; 0 until a crowd's batch is decided. */
    private int expected;

    private long newest;
    private long beforeNewest;
    private long proposedAt;
    private long longestWait;

    /** Whether the {@code waiting} bundles may be proposed now; the entries up to {@code decided} are committed. */
    boolean allows(long now, long decided, int waiting) {
        if (now - proposedAt >= longestWait) {
            return true;
        }
        if (crowd == 0 || waiting >= ENOUGH_BUNDLES) {
            return beforeNewest <= decided;
        }
        if (expected == 0 && newest <= decided) {
            expected = waiting + crowd;
            longestWait = Math.min(longestWait, 2 * (now - proposedAt));
        }
        return expected != 0 && (waiting >= expected || now - proposedAt >= longestWait);
    }

    /**
     * How long the wait may still last, if it needs a timer; otherwise 0. A decision or a tick comes within half of
     * {@link #LONGEST_WAIT_NANOS}, so on a fast link the wait for a decision costs no timer.
     */
    long lingers(long now) {
        long waited = now - proposedAt;
        return expected == 0 && waited < LONGEST_WAIT_NANOS / 2 ? 0 : Math.max(0, longestWait - waited);
    }

    void proposed(long now, int bundles, boolean severalSessions, long queuedNanos) {
        crowd = severalSessions ? bundles : 0;
        expected = 0;
        proposedAt = now;
        longestWait = Math.max(LONGEST_WAIT_NANOS, queuedNanos);
    }

    void accepted(long index) {
        beforeNewest = newest;
        newest = index;
    }

    /** The proposals may be lost. */
    void leaderChanged() {
        longestWait = 0;
        newest = 0;
        beforeNewest = 0;
    }
}
