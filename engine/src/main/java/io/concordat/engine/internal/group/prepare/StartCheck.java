package io.concordat.engine.internal.group.prepare;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.execution.OpenedCopy;
import io.concordat.error.internal.Advice;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tries a new version on all stored data at once, where no old version serves meanwhile. It blocks. */
public final class StartCheck {
    private static final int PER_CALL = 1_000;

    private StartCheck() {}

    /** Why the data does not fit {@code machine}; null if it does. Throws {@link MachineFailure}. */
    public static @Nullable String problem(OpenedCopy machine, long clusterNanos) throws IOException {
        EntryEdits edits = new EntryEdits(machine.calls().store());
        PartChoice choice = new PartChoice(null, Map.of(), false, Bytes.EMPTY);
        try {
            for (Check check : machine.calls()
                    .reading(() -> choice.checks(machine, clusterNanos, edits))
                    .values()) {
                for (Optional<Bytes> next = Optional.of(Bytes.EMPTY); next.isPresent(); edits.spillIfFull()) {
                    Bytes from = next.get();
                    next = machine.calls().reading(() -> Optional.ofNullable(check.scan(from, PER_CALL, () -> true)));
                }
            }
            return null;
        } catch (MachineFailure e) {
            if (e.getCause() instanceof UnfitData unfit) {
                return Advice.without(String.valueOf(unfit.getMessage()));
            }
            throw e;
        } finally {
            edits.clear();
        }
    }
}
