package io.concordat.pbft;

/**
 * Compares a primary's disk with its group. A primary has only a few proposals unsynced, so its disk sets the pace
 * even when the backups decide without it. They see that only in part, because busy backups excuse their primary.
 *
 * <p>One proposal at a time is timed, to its decision and to its sync here. If all disks are slow, or the quorum needs
 * this member, the decision is as late as the sync, and another primary would be no faster.
 */
final class PrimaryDisk {
    private static final int MUCH_SLOWER = 3;
    private static final int TIMEOUTS_OF_TOLERANCE = 4;
    /** A shorter wait is not worth a view change. */
    private static final long NOTICEABLE_NANOS = 20_000_000;

    private final PbftCore core;
    private long lastProposed;
    /** 0 while no slot is timed. */
    private long timed;

    private long write;
    private long proposedAt;
    private boolean decided;
    private long untilDecision;
    /** The time of the proposals that have waited for this disk, less that of the others. */
    private long slowNanos;

    PrimaryDisk(PbftCore core) {
        this.core = core;
    }

    /** After each step, when its write is issued. Both arguments are slots. */
    void stepped(long proposed, long executed) {
        if (!core.view.leads() || !core.config.replacesSlow()) {
            timed = 0;
            slowNanos = 0;
        } else if (timed != 0) {
            measure(executed);
        } else if (proposed != lastProposed && proposed > executed) {
            timed = proposed;
            write = core.writes.last();
            proposedAt = core.now();
            decided = false;
        }
        lastProposed = proposed;
    }

    private void measure(long executed) {
        long took = core.now() - proposedAt;
        if (!decided) {
            untilDecision = took;
            decided = executed >= timed;
        }
        if (decided && core.writes.isSynced(write)) {
            timed = 0;
            boolean slow = took > MUCH_SLOWER * untilDecision + NOTICEABLE_NANOS;
            // Capped, because one long pause is no slow disk.
            slowNanos = Math.max(0, slowNanos + (slow ? Math.min(took, core.config.requestNanos()) : -took));
        }
    }

    boolean staysSlow() {
        return slowNanos >= TIMEOUTS_OF_TOLERANCE * core.config.requestNanos();
    }
}
