package io.concordat.engine.internal.replica;

import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.apply.ReplayDebt;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.health.Trust.Use;

/**
 * Takes the snapshot that a group {@linkplain ReplayDebt owes} once it has become quiet, because the next due index may
 * never come.
 *
 * <p>Under PBFT a learner needs f+1 equal snapshots, but members notice the quiet at different moments. So each first
 * waits for the next checkpoint, and asks for one only later. The first request then serves all members. Confined to
 * the loop.
 */
final class QuietSnapshot {
    private static final int QUIET_SECONDS = 5;

    /** A second with no more log than this is quiet: sessions are renewed even in an idle group. */
    private static final long QUIET_BYTES = 8 << 10;

    private final StateStanding standing;
    private final Applier applier;
    private final ReplicaSnapshots snapshots;
    private final AdminRequests admin;
    private long executedBytes;
    private long markedIndex;
    private long quietSeconds;

    /** Grows with each attempt, so that a full disk is not filled again and again. */
    private long awaitedSeconds = QUIET_SECONDS;

    private long requestAt = Long.MAX_VALUE;

    QuietSnapshot(StateStanding standing, Applier applier, ReplicaSnapshots snapshots, AdminRequests admin) {
        this.standing = standing;
        this.applier = applier;
        this.snapshots = snapshots;
        this.admin = admin;
    }

    /** Whether {@link #round} has work, even if the group sleeps. */
    boolean owed() {
        return applier.debt.remainsAfter(snapshots.snapshotIndex());
    }

    /** Once a second. */
    void round() {
        long before = executedBytes;
        executedBytes = applier.debt.executedBytes();
        if (markedIndex != snapshots.snapshotIndex()) {
            markedIndex = snapshots.snapshotIndex();
            quietSeconds = 0;
            awaitedSeconds = QUIET_SECONDS;
        }
        boolean quiet = executedBytes - before <= QUIET_BYTES && !applier.writesSnapshot() && admin.isEmpty();
        quietSeconds = owed() && quiet && confirmed() ? quietSeconds + 1 : 0;
        if (quietSeconds == awaitedSeconds) {
            awaitedSeconds = 2 * (awaitedSeconds + QUIET_SECONDS);
            requestAt = quietSeconds + QUIET_SECONDS;
            applier.takeSnapshotAtNextStride();
        } else if (quietSeconds == requestAt) {
            requestAt = Long.MAX_VALUE;
            admin.requestSnapshot();
        }
    }

    /** A snapshot of a state that differs would keep corrected code from removing the difference. */
    private boolean confirmed() {
        return standing.allows(Use.SAVE) && applier.divergence.confirmedFrom(applier.debt.owedAt());
    }
}
