package io.concordat.engine.internal.group;

import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.loops.GroupLoops;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.engine.internal.snapshot.StoreTransfer;
import io.concordat.text.internal.Logs;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides whether a member with a large store executes the epochs that it has missed, and whether its transfer outlasts
 * a change. In every unusual case it fetches the newest store, and the log says why. One object serves until the member
 * enters an epoch. Confined to the group's loop.
 */
final class RollForwardChoice {
    private static final Logger LOG = Logs.of(RollForwardChoice.class);

    private static final int LONGEST_REMARK = 500;

    private final RollForwardRules rules;
    private final GroupLoops loops;
    private final GroupStorage storage;

    /** Ends with the epoch of the snapshot that a transfer has brought. */
    private @Nullable EpochHistory fetchedIn;

    /** The index of the last transfer that has outlasted a change. */
    private long outlasted = Long.MAX_VALUE;

    /** The index at which the last roll-forward has begun. */
    private long begunAt;

    /** Only a new snapshot is worth another roll-forward. */
    private boolean failed;

    /** A roll-forward has failed after a transfer, for example because no source has kept the ended epochs. */
    private boolean wastedTransfer;

    /** Doubles whenever a source exceeds it, so that a store arrives even if all are slow. */
    private double toleratedLateness = 2;

    /** When an obstacle first prevented a roll-forward. */
    private @Nullable Long obstructedAt;

    private @Nullable String unreported;
    private String remark = "";

    RollForwardChoice(RollForwardRules rules, GroupLoops loops) {
        this.rules = rules;
        this.loops = loops;
        this.storage = rules.storage();
    }

    /**
     * Whether {@code transfer} goes on, although its epoch has ended.
     *
     * @param begunIn ends with that epoch
     * @param bytesPerSecond the transfer rate of the newest epoch
     */
    boolean outlasts(StoreTransfer transfer, EpochHistory begunIn, EpochHistory known, long bytesPerSecond) {
        if (!storage.isLargeStore(transfer.bytes())) {
            return false;
        }
        String obstacle = rules.obstacleAfterTransfer(begunIn, known);
        if (wastedTransfer) {
            obstacle = "the missed epochs could not be executed after the last transfer. Pause the changes of the"
                    + " cluster, or correct that cause and restart this member";
        } else if (transfer.bytesPerSecond() != bytesPerSecond) {
            obstacle = "snapshot.transfer-rate has changed";
        } else if (transfer.lateness() > toleratedLateness) {
            // No other member may have that snapshot, so only a new transfer gets away from a faulty source.
            toleratedLateness *= 2;
            obstacle = "its source is too slow";
        }
        if (obstacle == null) {
            outlasted = transfer.index();
        } else {
            warn("the transfer of its store has begun again in epoch " + known.epoch() + ", because " + obstacle);
        }
        return obstacle == null;
    }

    /** A snapshot of the last epoch of {@code history} has arrived, and that epoch has ended. */
    void fetched(EpochHistory history) {
        fetchedIn = history;
        failed = false;
    }

    /** Null unless a roll-forward begins now. */
    @Nullable
    RollForwardStart start(@Nullable Replica replica, @Nullable EpochHistory entered, EpochHistory known) {
        List<EpochHistory> configured = Stream.concat(Stream.ofNullable(entered), Stream.ofNullable(fetchedIn))
                .toList();
        RollForwardStart start = failed ? null : rules.find(replica, known, configured);
        unreported = start == null ? null : rules.obstacle(start, known);
        if (unreported != null && obstructedAt == null) {
            obstructedAt = loops.now();
        }
        if (start == null || unreported != null) {
            return null;
        }
        begunAt = start.position().index();
        return start;
    }

    /** Whether a transfer must wait, because the obstacle may pass when further members connect. */
    boolean obstacleMayPass() {
        return unreported != null && obstructedAt != null && loops.now() - obstructedAt <= RollForward.CONNECTING_NANOS;
    }

    /** A transfer has begun, so the obstacle has become its reason. */
    void reportObstacle() {
        if (unreported != null) {
            report(unreported);
            unreported = null;
        }
    }

    void failed(String reason) {
        failed = true;
        wastedTransfer |= begunAt >= outlasted;
        report(reason);
    }

    private void report(String reason) {
        warn("this member fetches the store, because it cannot execute the epochs that it has missed: " + reason);
    }

    private void warn(String text) {
        LOG.warn("group {}: {}.", storage.name, text);
        remark = "; " + Logs.oneLine(text, LONGEST_REMARK);
    }

    /** The last warning, to be appended to the member's condition; empty without one. */
    String remark() {
        return remark;
    }
}
