package io.concordat.engine.internal.replica;

import io.concordat.api.Condition;
import io.concordat.engine.internal.health.Conditions;
import io.concordat.protocol.Protocol;

/**
 * Raises the conditions that follow from the protocol: no quorum, behind, recovery, stalled. Confined to the loop.
 *
 * <p>Lag is measured in time, because one batch may take microseconds or seconds. The index that the group has reached
 * becomes a goal, and the lag is the time until this replica has executed it.
 */
final class Readiness {
    private static final long BEHIND_NANOS = 3_000_000_000L;
    /** Lower than {@link #BEHIND_NANOS}, so that readiness does not alternate under a steady load. */
    private static final long CAUGHT_UP_NANOS = 1_000_000_000L;

    /** A goal that was set from outdated reports is reached quickly, so the remaining distance counts too. */
    private static final long FEW_BATCHES = 64;

    private static final long NO_GOAL = -1;

    private final Conditions conditions;
    private final long firstEntry;
    private boolean behind = true;
    private long goal = NO_GOAL;
    private long goalAt;
    private boolean resuming;
    private long resumedAt;
    private volatile int leader;
    private volatile long catchUpIndex;
    private volatile Protocol.Status status;

    /** {@code firstEntry} of the epoch holds the configuration and no command. */
    Readiness(Conditions conditions, long firstEntry, Protocol.Status status) {
        this.status = status;
        this.firstEntry = firstEntry;
        this.conditions = conditions;
    }

    /**
     * A tick that is very late shows that the replica was paused. It then first reads the messages that have waited
     * for it, so for a moment it does not know how far the group is.
     */
    void ticked(long due, long now) {
        if (now - due > BEHIND_NANOS) {
            resuming = true;
            resumedAt = now;
        } else if (now - resumedAt >= CAUGHT_UP_NANOS) {
            resuming = false;
        }
    }

    void update(Protocol protocol, long applied, long now) {
        status = protocol.status();
        if (status.role() == Protocol.Role.RECOVERY) {
            conditions.raise(Condition.RECOVERY, "it is recovering from a state loss: " + status.recovery());
        }
        String stall = protocol.stall();
        if (!stall.isEmpty()) {
            conditions.raise(Condition.STALLED, stall);
        }
        int serving = protocol.servingLeader();
        leader = serving;
        if (serving == 0) {
            conditions.raise(
                    Condition.NO_QUORUM,
                    status.leader() == 0 ? "no leader" : "no contact with a quorum that can commit entries");
            if (now - goalAt > BEHIND_NANOS) {
                // The others may have continued without this replica.
                behind = true;
                goal = NO_GOAL;
            }
        } else {
            catchUpIndex = protocol.catchUpIndex();
            if (resuming && !status.role().leads()) {
                behind = true;
                goal = NO_GOAL;
                conditions.raise(Condition.BEHIND, "it was paused, and does not know yet how far the group is");
            } else {
                measureLag(catchUpIndex, Math.max(firstEntry, applied), now);
            }
            conditions.clear(Condition.NO_QUORUM);
        }
        // Conditions are cleared last: between two of them the replica must not appear ready.
        if (status.role() != Protocol.Role.RECOVERY) {
            conditions.clear(Condition.RECOVERY);
        }
        if (stall.isEmpty()) {
            conditions.clear(Condition.STALLED);
        }
    }

    private void measureLag(long target, long applied, long now) {
        if (applied >= Math.min(goal, target)) {
            if (applied >= target
                    || (goal != NO_GOAL && now - goalAt <= CAUGHT_UP_NANOS && target - applied <= FEW_BATCHES)) {
                behind = false;
            }
            goal = target;
            goalAt = now;
        } else if (now - goalAt > BEHIND_NANOS) {
            behind = true;
        }
        if (behind) {
            conditions.raise(Condition.BEHIND, "it has executed " + applied + " of " + target + " batches");
        } else {
            conditions.clear(Condition.BEHIND);
        }
    }

    /** As of the last tick or change of role. Any thread. */
    Protocol.Status status() {
        return status;
    }

    /** See {@link Protocol#catchUpIndex}: its last value with a leader. Any thread. */
    long catchUpIndex() {
        return catchUpIndex;
    }

    /** The leader with which the group can commit, 0 for none. Any thread. */
    int leader() {
        return leader;
    }
}
