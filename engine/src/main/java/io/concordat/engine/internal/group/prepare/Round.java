package io.concordat.engine.internal.group.prepare;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.execution.MachineParts;
import io.concordat.engine.internal.execution.OpenedCopy;
import io.concordat.engine.internal.state.TreeState;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The new version of a group's machine on one frozen state, with the checks of its parts.
 *
 * @param checks by ids that are the same in every round
 */
record Round(FrozenData data, OpenedCopy machine, Map<String, Check> checks) {
    /** Whether the changed keys of each part can be told. Otherwise a later round must scan everything again. */
    boolean isTracked() {
        return machine.heap() instanceof TreeState
                && checks.values().stream().allMatch(check -> MachineParts.prefixOf(check.entries()) != null);
    }

    /** The keys, as the machine has them, whose entries may differ in {@code before}; null if they are unknown. */
    @Nullable
    NavigableSet<Bytes> changedSince(Round before) {
        if (data.written() == null) {
            return null;
        }
        // The heap and a store may have equal keys. Looking at a key needlessly does no harm.
        NavigableSet<Bytes> changed = new TreeSet<>(data.written());
        boolean known = machine.forEachChangedKey(before.machine.heap(), key -> {
            changed.add(key);
            return true;
        });
        return known ? changed : null;
    }

    /** Runs a piece of the checks. Throws {@link UnfitData} or {@link MachineFailure}. */
    <T> T reading(Callable<T> checking) {
        try {
            return machine.calls().reading(checking);
        } catch (MachineFailure e) {
            if (e.getCause() instanceof UnfitData unfit) {
                throw unfit;
            }
            throw e;
        }
    }
}
