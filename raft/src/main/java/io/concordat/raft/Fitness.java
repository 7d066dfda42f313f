package io.concordat.raft;

/**
 * Whether this replica is fit to lead. A leader that had to make way, for its disk or its links, is on probation for a
 * while: it lets the others campaign first, and no leader chooses it as its successor. It can still be elected, because
 * it may have the only complete log.
 *
 * <p>A follower cannot test the links of a leader, so a probation ends with time, and each one is twice as long as the
 * one before. It can test its disk, so a probation for a slow disk lasts for as long as the disk stays slow.
 */
final class Fitness {
    /** In election timeouts. */
    private static final int FIRST_PROBATION = 20;

    private static final int MOST_DOUBLINGS = 6;
    /** The weight of the past in the average time of a write, so that one slow write says little. */
    private static final int SMOOTHING = 8;

    private static final long NEVER = Long.MIN_VALUE;

    private final long firstProbationNanos;
    private long probationUntil = NEVER;
    private int doublings;
    private long averageWriteNanos;
    /** During a probation, the disk is still slow if its writes take so long. */
    private long slowWriteNanos = Long.MAX_VALUE;

    Fitness(RaftConfig config) {
        this.firstProbationNanos = FIRST_PROBATION * config.electionNanos();
    }

    boolean onProbation(long now) {
        return now < probationUntil;
    }

    void madeWayForLinks(long now) {
        beginProbation(now, Long.MAX_VALUE);
    }

    /** @param stallNanos how long the present write is taking */
    void madeWayForDisk(long stallNanos, long now) {
        beginProbation(now, Math.max(averageWriteNanos, stallNanos) / 2);
    }

    private void beginProbation(long now, long slowNanos) {
        boolean again = probationUntil != NEVER && now - probationUntil < firstProbationNanos << MOST_DOUBLINGS;
        doublings = again ? Math.min(doublings + 1, MOST_DOUBLINGS) : 0;
        probationUntil = now + (firstProbationNanos << doublings);
        slowWriteNanos = slowNanos;
    }

    void written(long tookNanos, long now) {
        averageWriteNanos += (tookNanos - averageWriteNanos) / SMOOTHING;
        if (onProbation(now) && averageWriteNanos >= slowWriteNanos) {
            probationUntil = Math.max(probationUntil, now + firstProbationNanos);
        }
    }

    /**
     * How many times as long as usual a leader that is elected now waits for its entries to arrive. If it is on
     * probation, no fit member could do better, and perhaps all links are merely very slow.
     */
    int patience(long now) {
        return onProbation(now) ? 2 << doublings : 1;
    }
}
