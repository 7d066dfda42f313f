package io.concordat.engine.internal.epoch.start;

import io.concordat.config.Membership;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.snapshot.SnapshotSchedule;
import io.concordat.engine.internal.snapshot.SnapshotWriter;
import io.concordat.protocol.LogWrite.LogTail;
import java.util.Objects;

/**
 * The state of a group after the last entry of an epoch.
 *
 * @param membership as the state holds it
 */
public record EndedState(FrozenGroup frozen, Membership membership, LogTail last) {
    /**
     * The metadata of the base of the next epoch. Nothing in it may differ between members, so the pace begins anew.
     */
    public SnapshotWriter.WriteJob.Metadata metadata() {
        return new SnapshotWriter.WriteJob.Metadata(0, last.hash(), membership, SnapshotSchedule.Pace.NONE);
    }

    /** Throws {@code MachineFailure} if the user's machine cannot be frozen. */
    public static EndedState of(GroupMachine machine, LogTail last) {
        return new EndedState(machine.freezeDurably(), Objects.requireNonNull(machine.membership()), last);
    }
}
