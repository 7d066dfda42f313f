package io.concordat.engine.internal.execution;

import io.concordat.api.StateMachine.Frozen;
import io.concordat.error.ErrorCode;
import java.io.ByteArrayInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a way back for each call in a batch without a date. Only the call itself shows whether it needs the date, and
 * by then it may have changed a structure of the machine's own, which no rollback covers. So that structure is frozen
 * before the call, and restored into a new machine. If even that is impossible, no call is made in such a batch.
 *
 * <p>Confined to the thread that executes.
 */
final class UndatedCalls {
    /** Each restore copies the whole structure, so later calls of a batch wait. It decides results. */
    private static final long MOST_RESTORED_BYTES = 16 << 20;

    private final UserMachine user;
    private final CurrentCommand moment;
    private final boolean undoesStore;
    private @Nullable Frozen structure;
    private long restoredBytes;

    /** @param undoesStore false if the machine has a store whose writes are final */
    UndatedCalls(UserMachine user, CurrentCommand moment, boolean undoesStore) {
        this.user = user;
        this.moment = moment;
        this.undoesStore = undoesStore;
    }

    static CommandRefused refusal() {
        return new CommandRefused(
                ErrorCode.NO_DATE,
                "the voters' clocks agree on no date; try again when they are corrected, or more voters run");
    }

    /** After each execution of a batch. */
    void reset() {
        structure = null;
        restoredBytes = 0;
    }

    /** Before each call that gets a context. Returns false if it must wait for a date without being tried. */
    boolean admits() {
        if (!moment.watchDate()) {
            return true;
        } else if (!undoesStore || restoredBytes > MOST_RESTORED_BYTES) {
            return false;
        }
        try {
            structure = user.freeze();
            return true;
        } catch (MachineFailure e) {
            e.rethrowIfLocal();
            return false;
        }
    }

    /** Whether the call since {@link #admits} may have changed a structure that {@link #restore} must bring back. */
    boolean hasStructure() {
        return structure != null;
    }

    /** Throws {@link MachineFailure}. */
    void restore(MachineCalls calls) {
        ByteArrayInputStream before = calls.reading("freeze", () -> FrozenGroup.bytesOf(structure));
        restoredBytes += before.available();
        user.restore(before);
    }
}
