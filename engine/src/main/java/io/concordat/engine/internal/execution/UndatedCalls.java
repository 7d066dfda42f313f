package io.concordat.engine.internal.execution;

import io.concordat.api.StateMachine.Frozen;
import io.concordat.error.ErrorCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a way back for each call in a batch without a date. Only the call itself shows whether it needs the date, and
 * by then it may have changed a structure of the machine's own, which no rollback covers. So that structure is frozen
 * before the call, and restored into a new machine. If that is impossible, or the structure is too large to
 * copy in the heap, no call is made in such a batch.
 *
 * <p>Confined to the thread that executes.
 */
final class UndatedCalls {
    // These values decide results, so no release may change them.
    private static final long LARGEST_STRUCTURE = 8 << 20;
    /** Each restore copies the whole structure. Beyond this sum, the later calls of a batch wait. */
    private static final long MOST_RESTORED_BYTES = 64 << 20;

    private final UserMachine user;
    private final CurrentCommand moment;
    private final MachineCalls calls;
    private final boolean undoesStore;
    private @Nullable Frozen structure;
    private long restoredBytes;
    /** Null until the first call of a batch has measured the structure. */
    private @Nullable Boolean copyable;

    /** @param undoesStore false if the machine has a store whose writes are final */
    UndatedCalls(UserMachine user, MachineCalls calls, CurrentCommand moment, boolean undoesStore) {
        this.user = user;
        this.calls = calls;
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
        copyable = null;
    }

    /** Before each call that gets a context. Returns false if it must wait for a date without being tried. */
    boolean admits() {
        if (!moment.watchDate()) {
            return true;
        } else if (!undoesStore || Boolean.FALSE.equals(copyable) || restoredBytes > MOST_RESTORED_BYTES) {
            return false;
        }
        try {
            Frozen frozen = user.freeze();
            structure = frozen;
            if (copyable == null && frozen != null) {
                copyable = calls.reading("freeze", () -> isSmall(frozen));
            }
            return !Boolean.FALSE.equals(copyable);
        } catch (MachineFailure e) {
            e.rethrowIfLocal();
            return false;
        }
    }

    private static boolean isSmall(Frozen structure) throws IOException {
        long[] bytes = {0};
        try {
            structure.writeTo(new OutputStream() {
                @Override
                public void write(int single) throws IOException {
                    write(new byte[1], 0, 1);
                }

                @Override
                public void write(byte[] from, int offset, int length) throws IOException {
                    bytes[0] += length;
                    if (bytes[0] > LARGEST_STRUCTURE) {
                        throw new IOException("enough is known of the size");
                    }
                }
            });
        } catch (IOException | RuntimeException e) {
            if (bytes[0] <= LARGEST_STRUCTURE) {
                throw e;
            }
        }
        return bytes[0] <= LARGEST_STRUCTURE;
    }

    /** Whether the call since {@link #admits} may have changed a structure that {@link #restore} must bring back. */
    boolean hasStructure() {
        return structure != null;
    }

    /** Throws {@link MachineFailure}. */
    void restore() {
        ByteArrayInputStream before = calls.reading("freeze", () -> FrozenGroup.bytesOf(structure));
        restoredBytes += before.available();
        user.restore(before);
    }
}
