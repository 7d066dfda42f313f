package io.concordat.engine.internal.execution;

import io.concordat.api.DuplicateKeyException;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedStateMachine;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.OpenOutboxes;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.TimerWiring;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.engine.internal.execution.schema.MachineSchema;
import io.concordat.engine.internal.execution.schema.StateSurvey;
import io.concordat.engine.internal.execution.schema.UndeclaredWatch;
import io.concordat.engine.internal.execution.usage.MapNames;
import io.concordat.engine.internal.execution.usage.MapSizes;
import io.concordat.engine.internal.state.FrozenState;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.engine.internal.state.TreeState;
import io.concordat.engine.internal.state.store.StoreState;
import io.concordat.engine.internal.state.store.StoreUse;
import io.concordat.machine.internal.MachineWrapper;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens state machines, and decides what becomes of their writes in {@code open}. Writes are kept where all replicas
 * open a machine at the same point of the log. They are dropped where one replica does so alone.
 */
final class MachineOpener {
    static final Bytes SCOPE = GroupEntries.MACHINE_SCOPE;
    private static final int ATTEMPTS = 3;
    private static final int SPARE_WRITES = 1_000;

    private final MachineSource source;
    private final MachineCalls calls;
    final MerkleState state;
    final @Nullable StoreState store;
    private final UndeclaredWatch undeclared;
    private StoreUse storeUse = new StoreUse();
    private Schema schema = new Schema();
    private Map<String, Schema.Driven> duties = Map.of();
    private MapNames maps = new MapNames();
    private Consumer<Schema> onOpened = opened -> {};
    /** The state on which a new version was first opened, until {@link #inherited} was found in it. */
    private @Nullable StateSurvey unsurveyed;

    private MachineSchema.Inheritance inherited = MachineSchema.Inheritance.NONE;
    private boolean wroteStore;
    private long writes;
    private boolean dropsWrites;
    private boolean skipping;
    private long mostWrites;

    MachineOpener(MachineSource source, MerkleState state, @Nullable StoreState store) {
        this.store = store;
        this.source = source;
        this.calls = source.calls();
        this.state = state;
        this.undeclared = new UndeclaredWatch(source.undeclared());
    }

    /**
     * Replaces a machine whose writes were rolled back. If no machine opens, {@code used} continues: the cause is
     * usually in the state, so stopping would stop all replicas, and again at each start.
     */
    StateMachine replace(StateMachine used, boolean keepWrites, long index) {
        boolean supplied = false;
        boolean keeps = keepWrites;
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            try {
                // Without a working supplier, the machine is treated like one that was passed as an object.
                StateMachine next = attempt < ATTEMPTS || supplied ? source.create() : used;
                supplied = true;
                return open(next, keeps);
            } catch (MachineFailure e) {
                e.rethrowIfLocal();
                // A first value whose unique key another row has taken meanwhile cannot come back.
                keeps &= !(e.getCause() instanceof DuplicateKeyException
                        && schema.revision() >= Revisions.EXACT_INDEXES);
                calls.report(e, index, "If no new machine opens, the old one continues, and a restart may fail.");
            }
        }
        return used;
    }

    /** Its machines are those that write the store, unlike that of a trial. */
    void runsStore() {
        if (store != null) {
            onOpened = store::belongsTo;
        }
    }

    /** Throws {@link MachineFailure}, and then leaves the state unchanged. */
    StateMachine open(StateMachine machine, boolean keepWrites) {
        FrozenState before = state.freeze();
        writes = 0;
        dropsWrites = !keepWrites;
        boolean isFirst = schema.machines().isEmpty();
        call(machine, before);
        if (isFirst && source.newRules()) {
            unsurveyed = new StateSurvey(before, schema.heapPrefix(), wroteStore ? null : store, isOnDisk());
        }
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
            Schema parts = calls.writing("open", () -> {
                StateMachine own = MachineWrapper.innermost(machine);
                Schema filled = new Schema(new Schema.Host(SCOPE, dropsWrites, calls::cannotUndo), own::version);
                filled.add(own);
                KeyedState keyed =
                        new GuardedState(state.scoped(SCOPE), this::takesWrite, calls, machine, made, filled);
                Runnable open = () -> OpenCall.fill(filled, () -> machine.open(keyed));
                if (store == null) {
                    open.run();
                } else {
                    storeUse = store.opening(
                            stored -> new GuardedState(stored, this::takesStoreWrite, calls, machine, made, filled),
                            open);
                }
                return filled;
            });
            if (store != null && !isOnDisk()) {
                made.keepOnlyConstants();
            }
            maps = made;
            schema = parts;
            undeclared.follow(parts, survey());
            calls.serve(parts.machines());
            onOpened.accept(parts);
            duties = parts.duties();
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

    /**
     * The schema of {@code machine}, which was opened last. Null if one of its methods throws: its own calls report
     * that, and a fix must be able to replace it.
     *
     * @param undoes whether the engine can undo its calls
     */
    @Nullable
    MachineSchema schema(StateMachine machine, BooleanSupplier undoes) {
        boolean losesCallbacks =
                duties.values().stream().anyMatch(each -> each.duty().hasCallbacks()) && !undoes.getAsBoolean();
        // These mistakes must neither stop a group of an earlier revision nor hold its upgrade back.
        List<String> unfit = schema.undoMistakes().find(undoes);
        unfit.forEach(calls.revision() >= Revisions.DECLARED_STATE ? schema::addMistake : calls::warn);
        try {
            return calls.reading("open", () -> {
                if (schema.wirings().stream().anyMatch(timers -> !timers.isWired())) {
                    ask(machine);
                }
                StateSurvey before = unsurveyed;
                unsurveyed = null;
                if (before != null) {
                    inherited = MachineSchema.Inheritance.of(schema, before);
                }
                return new MachineSchema(schema, survey(), inherited, losesCallbacks);
            });
        } catch (MachineFailure e) {
            e.rethrowIfLocal();
            return null;
        }
    }

    private void ask(StateMachine machine) {
        try {
            long unused = machine.nextDeadline();
        } catch (RuntimeException e) {
            // It may need a first command, or write. So nothing is known of the timers that it has not reached.
            schema.wirings().forEach(TimerWiring::markWired);
        }
    }

    private StateSurvey survey() {
        return new StateSurvey(state, schema.heapPrefix(), store, isOnDisk());
    }

    /** The parts of the machine that was opened last. */
    MachineParts parts() {
        return new MachineParts(schema);
    }

    /** Whether a reply of the machine that was opened last can depend on more than it reads of the state. */
    boolean hasCache() {
        return !(schema.machines().size() == 1 && schema.machines().get(0) instanceof TypedStateMachine)
                || schema.hasCache();
    }

    /** The outboxes of the machine that was opened last. */
    OpenOutboxes outboxes() {
        return schema.outboxes();
    }

    /** The duties of the machine that was opened last. */
    Map<String, Schema.Driven> duties() {
        return duties;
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

    private boolean takesStoreWrite() {
        wroteStore = true;
        return true;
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
