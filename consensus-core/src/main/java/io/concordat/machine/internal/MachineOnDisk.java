package io.concordat.machine.internal;

import io.concordat.api.Access;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.View;
import io.concordat.api.internal.EngineCall;
import io.concordat.api.internal.WatchedState;
import io.concordat.bytes.Bytes;
import io.concordat.text.internal.Logs;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a machine on a {@link MovingState}, and the steps of its {@link DiskMove} as timers. {@code onlyAdds} and {@code
 * keyedOnly} are not passed on, because no command adds to the heap, and a full heap must not refuse it. A machine with
 * a store is never asked {@code isFast}.
 */
public final class MachineOnDisk implements StateMachine, MachineWrapper {
    private static final Logger LOG = Logs.of(MachineOnDisk.class);
    public static final String SUFFIX = "+disk";

    private final String group;
    private final StateMachine machine;
    private final @Nullable Supplier<? extends KeyedStore> store;
    private DiskMove move;

    /** Supplies a store that the program can get too, from its {@code directory} of stores. */
    public record SharedStore(Supplier<? extends KeyedStore> store, BooleanSupplier held, Path directory)
            implements Supplier<KeyedStore> {
        @Override
        public KeyedStore get() {
            return store.get();
        }
    }

    /** Only {@link #durableStore} and {@link #open} ask for the {@code store}. {@code group} is for the log. */
    @SuppressWarnings("NullAway.Init") // open() is called first
    public MachineOnDisk(String group, StateMachine machine, @Nullable Supplier<? extends KeyedStore> store) {
        this.group = group;
        this.machine = Objects.requireNonNull(machine, "the supplier of the state machine returned null");
        this.store = store;
    }

    /** It has only its version until {@link #bind} gives it a store. */
    public static MachineOnDisk unbound(StateMachine machine) {
        return new MachineOnDisk("", machine, null);
    }

    /** Gives {@code store} to the {@link #unbound} ones among {@code machines}, and passes the others on. */
    public static Supplier<StateMachine> bind(
            Supplier<StateMachine> machines, String group, Supplier<? extends KeyedStore> store) {
        return () -> {
            StateMachine made = machines.get();
            return made instanceof MachineOnDisk onDisk && onDisk.store == null
                    ? new MachineOnDisk(group, onDisk.machine, store)
                    : made;
        };
    }

    /** The wrappers would hide a single object, and the trial before an upgrade would open the running machine. */
    @SuppressWarnings("ReferenceEquality")
    public static void requireNewMachines(Supplier<? extends StateMachine> machines) {
        StateMachine first = Objects.requireNonNull(machines.get(), "the supplier of the state machine returned null");
        if (first == machines.get()) {
            throw new IllegalArgumentException("onDisk needs a new machine from each call, as from Ledger::new");
        }
    }

    /** Whether a group with these versions runs on disk. Nothing else tells that its store is a keyed one. */
    public static boolean isAmong(List<String> versions) {
        return versions.stream().anyMatch(version -> version.endsWith(SUFFIX));
    }

    /** The program's own machine, whether it is hosted on disk or not. Opens no store. */
    public static StateMachine unwrap(StateMachine hosted) {
        return hosted instanceof MachineOnDisk onDisk ? onDisk.machine : hosted;
    }

    /** Whether the program may have kept the store's object, which would stay closed if the store were reopened. */
    public static boolean programHoldsStore(StateMachine hosted) {
        return hosted instanceof MachineOnDisk onDisk
                ? onDisk.store instanceof SharedStore shared && shared.held().getAsBoolean()
                : hosted instanceof MachineWrapper wrapper && programHoldsStore(wrapper.wrapped());
    }

    /** The version of the program's own machine, given that of its group. */
    public static String ownVersion(String hosted) {
        return hosted.endsWith(SUFFIX) ? hosted.substring(0, hosted.length() - SUFFIX.length()) : hosted;
    }

    /** The directory of the program's stores; null if the node owns this store. Opens no store. */
    public @Nullable Path sharedDirectory() {
        return store instanceof SharedStore shared ? shared.directory() : null;
    }

    /** Another machine on the same store. */
    public MachineOnDisk with(StateMachine other) {
        return new MachineOnDisk(group, other, store);
    }

    @Override
    public StateMachine wrapped() {
        return machine;
    }

    @Override
    public View visible(View heap, @Nullable View stored) {
        return DiskMove.merged(heap, Objects.requireNonNull(stored));
    }

    @Override
    public String version() {
        return machine.version() + SUFFIX;
    }

    @Override
    public KeyedStore durableStore() {
        if (store == null) {
            throw new IllegalStateException("a machine of Concordat.onDisk gets its store from the node that hosts it."
                    + " Host the result of onDisk itself, and put any wrapper inside: onDisk(() -> new Wrapper(...))");
        }
        return store.get();
    }

    /** The checks are here so that the trial before an upgrade makes them. */
    @Override
    public void open(KeyedState heap) {
        if (machine.durableStore() != null) {
            throw new IllegalArgumentException("onDisk provides the store, but this machine has its own: remove"
                    + " durableStore(), and open the maps on the argument of open()");
        }
        KeyedState stored = durableStore().state();
        move = new DiskMove(WatchedState.of(machine, heap), stored);
        MoveTarget.Opened opened = move.open(machine);
        if (stored instanceof MoveTarget target) {
            target.opened(opened);
        }
        if (machine.freeze() != null) {
            throw new IllegalArgumentException("onDisk moves only keyed state, but this machine overrides freeze():"
                    + " keep its data in maps on the argument of open()");
        }
    }

    @Override
    public long nextDeadline() {
        return Math.min(move.nextStep(), machine.nextDeadline());
    }

    /** Whether the next {@link #expire} is a step of the move, and does not reach the machine. */
    public boolean stepIsDue(long clusterNanos) {
        return move.nextStep() <= clusterNanos;
    }

    /** Never both in one call, so that a timer that fails does not undo a step. */
    @Override
    public void expire(Expiry due) {
        if (!stepIsDue(due.clusterNanos())) {
            machine.expire(due);
            return;
        }
        move.step(due.clusterNanos());
        // The machine's entries are the same, so no listener has to read them again.
        EngineCall.of(due).hide();
        if (move.unmoved() == 0) {
            LOG.info("group {}: all entries have moved to disk.", group);
        } else if (move.nextStep() == Long.MAX_VALUE) {
            LOG.warn(
                    "group {}: the move to disk has ended, but {} entries exceed 8 MiB and stay in the heap."
                            + " Commands can read them, but can write only smaller values: divide them.",
                    group,
                    move.unmoved());
        }
    }

    @Override
    public void settled(long index, long clusterNanos) {
        move.settled();
        machine.settled(index, clusterNanos);
    }

    @Override
    public SortedMap<String, Long> metrics() {
        SortedMap<String, Long> metrics = new TreeMap<>(machine.metrics());
        metrics.put("disk.unmoved", move.unmoved());
        return metrics;
    }

    @Override
    public void restoredBefore(long floor, String earlierVersion) {
        String earlier = ownVersion(earlierVersion);
        if (!earlier.equals(machine.version())) {
            machine.restoredBefore(floor, earlier);
        }
    }

    @Override
    public Bytes apply(Command command) {
        return machine.apply(command);
    }

    @Override
    public Bytes query(Query query) {
        return machine.query(query);
    }

    @Override
    public boolean rolledBack() {
        return machine.rolledBack();
    }

    @Override
    public Access accessOfCommand(Bytes command) {
        return machine.accessOfCommand(command);
    }

    @Override
    public Access accessOfQuery(Bytes query) {
        return machine.accessOfQuery(query);
    }

    @Override
    public Access accessOfEvent(Bytes event) {
        return machine.accessOfEvent(event);
    }

    @Override
    public void sessionEnded(Bytes session, Expiry at) {
        machine.sessionEnded(session, at);
    }

    @Override
    public void restored(long floor) {
        machine.restored(floor);
    }
}
