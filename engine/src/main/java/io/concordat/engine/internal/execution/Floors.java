package io.concordat.engine.internal.execution;

import io.concordat.batch.internal.BatchDate;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.engine.internal.state.MerkleState;
import org.jspecify.annotations.Nullable;

/**
 * Tells a machine the floor above which its numbers must continue: after a restore, in a copied directory, and in a
 * group whose name was used before. Confined to the thread that executes.
 */
final class Floors {
    private final MerkleState state;
    private final CurrentCommand execution;

    private final boolean datesAllCalls;
    /** The machine's version in the epoch before, if this state is the base of its epoch. */
    private final @Nullable String earlierVersion;

    Floors(MerkleState state, CurrentCommand execution, EpochStart epoch, @Nullable String earlierVersion)
            throws MalformedException {
        this.state = state;
        this.execution = execution;

        this.datesAllCalls = epoch.revision() >= Revisions.CLUSTER_CLOCK;
        this.earlierVersion = earlierVersion;
        execution.floor = execution.floor.withCopy(CopyFloor.read(state));
    }

    /** Sessions stay: the directory may only have moved, and then their clients still rely on their leases. */
    void copied(UserMachine user, long index, long wallMicros) {
        // A batch may be executed twice.
        if (execution.floor.ofCopy().index() != index) {
            execution.floor = execution.floor.withCopy(CopyFloor.above(execution.floor(), wallMicros, index));
        }
        execution.floor.ofCopy().write(state);
        user.restored(execution.floor.ofCopy().floor());
    }

    /** At the first entry of an epoch. In a restored cluster, all code gets the floor before its first command. */
    void give(UserMachine user, boolean isNewGroup, Runnable endAllSessions) {
        long floor = execution.floor();
        Restoration restored = Restoration.read(state);
        if (restored != null) {
            Restoration.remove(state);
            if (datesAllCalls) {
                // These sessions cannot wait for a date. The floor is the time of the restore, in microseconds.
                execution.date(BatchDate.nearest(restored.floor() / 1_000));
            }
            endAllSessions.run();
            user.restored(restored.floor());
        } else if (floor > 0 && isNewGroup) {
            user.restored(floor);
        } else if (floor > 0 && earlierVersion != null && !earlierVersion.equals(user.version())) {
            user.restoredBefore(floor, earlierVersion);
        }
    }

    /** See {@link GroupMachine#tryFloor}. */
    void tryOn(UserMachine user, long ofGroup, @Nullable String runningVersion) {
        long floor = runningVersion == null
                ? execution.floor.ofNewGroup(ofGroup)
                : execution.floor.withName(ofGroup).value();
        if (floor > 0 && !user.version().equals(runningVersion)) {
            state.writable(true);
            user.tryFloor(floor, runningVersion);
        }
    }
}
