package io.concordat.engine.internal.execution;

import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;
import io.concordat.api.internal.OpenOutboxes;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.usage.MapNames;
import io.concordat.engine.internal.execution.usage.MapSizes;
import io.concordat.engine.internal.state.FrozenState;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.engine.internal.state.TreeState;
import io.concordat.engine.internal.state.store.StoreState;
import io.concordat.engine.internal.state.store.StoreUse;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Opens state machines, and decides what becomes of their writes in {@code open}. Writes are kept where all replicas
 * open a machine at the same point of the log. They are dropped where one replica does so alone.
 */
final class MachineOpener {
    static final Bytes SCOPE = Bytes.wrap(new byte[] {1});
    private static final int ATTEMPTS = 3;
    private static final int SPARE_WRITES = 1_000;

    private final MachineSource source;
    private final MachineCalls calls;
    private final MerkleState state;
    private final @Nullable StoreState store;
    private StoreUse storeUse = new StoreUse();
    private OpenOutboxes outboxes = new OpenOutboxes();
    private MapNames maps = new MapNames();
    private long writes;
    private boolean skipping;
    private long mostWrites;

    MachineOpener(MachineSource source, MerkleState state, @Nullable StoreState store) {
        this.store = store;
        this.source = source;
        this.calls = source.calls();
        this.state = state;
    }

    /**
     * Replaces a machine whose writes were rolled back. If no machine opens, {@code used} continues: the cause is
     * usually in the state, so stopping would stop all replicas, and again at each start.
     */
    StateMachine replace(StateMachine used, boolean keepWrites, long index) {
        boolean supplied = false;
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            try {
                // Without a working supplier, the machine is treated like one that was passed as an object.
                StateMachine next = attempt < ATTEMPTS || supplied ? source.create() : used;
                supplied = true;
                return open(next, keepWrites);
            } catch (MachineFailure e) {
                e.rethrowIfLocal();
                calls.report(e, index, "If no new machine opens, the old one continues, and a restart may fail.");
            }
        }
        return used;
    }

    /** Throws {@link MachineFailure}, and then leaves the state unchanged. */
    StateMachine open(StateMachine machine, boolean keepWrites) {
        FrozenState before = state.freeze();
        writes = 0;
        call(machine, before);
        if (keepWrites || writes == 0 || !state.revertTo(before)) {
            return machine;
        }
        calls.warn("open() has written to a restored state. The writes are dropped, because other replicas do not"
                + " make them. To add values to an existing group, submit a command or change version().");
        try {
            return openSkippingWrites(before);
        } catch (MachineFailure e) {
            e.rethrowIfLocal();
            // This machine has to read what it writes.
            StateMachine last = source.create();
            call(last, before);
            state.revertTo(before);
            return last;
        }
    }

    /** What a machine derives from the state, such as an index, must not contain the dropped writes. */
    private StateMachine openSkippingWrites(FrozenState before) {
        StateMachine machine = source.create();
        mostWrites = 2 * writes + SPARE_WRITES;
        skipping = true;
        try {
            call(machine, before);
            return machine;
        } finally {
            skipping = false;
        }
    }

    private void call(StateMachine machine, FrozenState before) {
        MapNames made = new MapNames();
        try {
            calls.writing("open", () -> {
                KeyedState keyed = new GuardedState(state.scoped(SCOPE), this::takesWrite, calls, machine, made);
                Runnable open = () -> outboxes = OpenOutboxes.madeBy(() -> machine.open(keyed));
                if (store == null) {
                    open.run();
                } else {
                    storeUse =
                            store.opening(stored -> new GuardedState(stored, () -> true, calls, machine, made), open);
                }
                return true;
            });
            if (store != null && !isOnDisk()) {
                made.keepOnlyConstants();
            }
            maps = made;
        } catch (MachineFailure e) {
            state.revertTo(before);
            throw e;
        } finally {
            made.opened();
        }
    }

    /** Whether the machine that was opened last is hosted with {@code onDisk}. */
    boolean isOnDisk() {
        return storeUse.move() != null;
    }

    /** Throws {@link MachineFailure} unless the machine that was opened last can run under that engine revision. */
    void checkRevision(int revision) {
        calls.reading("open", () -> {
            MoveRules.checkRevision(storeUse.move(), revision);
            return true;
        });
    }

    /** Throws {@link MachineFailure} unless the machine that was opened last can take over from an earlier version. */
    void checkSuccessor() {
        calls.reading("open", () -> {
            MoveRules.checkSuccessor(storeUse.move(), state.scoped(SCOPE), StoreRecord.read(state) != null);
            return true;
        });
    }

    /** For the machine that was opened last, on the state at {@code index}. */
    void warnOfLeftEntries(long index) {
        if (store != null && !isOnDisk()) {
            LeftEntries.warn(
                    calls, state.scoped(SCOPE), storeUse.scopes(), index > 0 && StoreRecord.read(state) == null);
        }
    }

    /** For the trial of a version, while {@code onDisk} is still a choice. */
    void warnBeforeFirstStore() {
        if (!isOnDisk() && StoreRecord.read(state) == null) {
            LeftEntries.warnBeforeUpgrade(calls, state.scoped(SCOPE), storeUse.scopes());
        }
    }

    /** The outboxes of the machine that was opened last. */
    OpenOutboxes outboxes() {
        return outboxes;
    }

    /** Only between batches, because freezing can reshape the tree. Buckets are left out: they count by scanning. */
    MapSizes mapSizes() {
        Map<String, Long> inHeap = new TreeMap<>();
        if (state.freeze() instanceof TreeState tree) {
            inHeap.putAll(maps.measure(range -> tree.count(range.under(SCOPE))));
        }
        if (store != null) {
            inHeap.values().removeIf(entries -> entries == 0);
        }
        return new MapSizes(maps, inHeap, store == null ? null : store::estimateBytes);
    }

    private boolean takesWrite() {
        calls.checkWrite("state was written");
        writes++;
        if (skipping && writes > mostWrites) {
            throw new IllegalStateException("open() repeats a write until it sees the effect");
        }
        return !skipping;
    }
}
