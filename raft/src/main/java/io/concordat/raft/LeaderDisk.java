package io.concordat.raft;

/**
 * Compares a leader's disk with those of its followers. A leader executes only what its own disk has, so clients wait
 * for that disk even when the others have committed without it. If all disks are slow, no entry is committed much
 * earlier than it is durable here, and another leader would be no faster.
 *
 * <p>One entry at a time is timed, from its proposal to its commit and to its own sync. An entry may first wait for the
 * sync before it, so equal disks differ by a factor of two.
 */
final class LeaderDisk {
    private static final int MUCH_SLOWER = 4;
    /** A delay below this part of the election timeout is not worth an election. */
    private static final int NOTICEABLE = 25;
    /** The disk is slow when the timed entries have waited for it for so many election timeouts in all. */
    private static final int TOLERATED = 6;

    private static final long NEVER = Long.MIN_VALUE;

    private final RaftLog log;
    private final long electionNanos;
    /** Since when a majority of the others has synced an entry that this disk has not. */
    private long overtakenAt = NEVER;

    /** 0 while no entry is timed. */
    private long timed;

    private long proposedAt;
    private long committedAt = NEVER;
    private long waitedNanos;

    LeaderDisk(RaftLog log, RaftConfig config) {
        this.log = log;
        this.electionNanos = config.electionNanos();
    }

    void appended(long now) {
        if (timed == 0) {
            timed = log.lastIndex();
            proposedAt = now;
            committedAt = NEVER;
        }
    }

    /** A write of this disk is done. */
    void synced(long now) {
        overtakenAt = NEVER;
        if (timed == 0 || log.durable() < timed) {
            return;
        }
        timed = 0;
        long waited = committedAt == NEVER ? 0 : now - committedAt;
        boolean slow =
                waited >= electionNanos / NOTICEABLE && now - proposedAt >= MUCH_SLOWER * (committedAt - proposedAt);
        // Capped, because one long pause is no slow disk. Halved, because the others have slow moments too.
        waitedNanos = slow ? waitedNanos + Math.min(waited, electionNanos) : waitedNanos / 2;
    }

    /** The commit index may have risen. */
    void committed(long now) {
        if (overtakenAt == NEVER && log.commit() > log.durable()) {
            overtakenAt = now;
        }
        if (committedAt == NEVER && log.commit() >= timed) {
            committedAt = now;
        }
    }

    /** Whether a committed entry has waited for {@code nanos}, and no write was done meanwhile. */
    boolean hangs(long nanos, long now) {
        return overtakenAt != NEVER && now - overtakenAt >= nanos;
    }

    boolean staysSlow() {
        return waitedNanos >= TOLERATED * electionNanos;
    }

    /** See {@link OwnClock}. */
    void postpone(long nanos) {
        if (overtakenAt != NEVER) {
            overtakenAt += nanos;
        }
    }
}
