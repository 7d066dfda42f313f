package io.concordat.simulation.internal.monitor;

import io.concordat.api.Access;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMachine.Frozen;
import io.concordat.api.View;
import io.concordat.api.internal.EngineCall;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.WrappedCall;
import io.concordat.batch.internal.NoDateException;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.execution.ReaderRules;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.machine.internal.MachineWrapper;
import io.concordat.services.Services;
import io.concordat.simulation.internal.invariants.ExecutionInvariants.CommandPosition;
import io.concordat.simulation.internal.invariants.Invariants;
import io.concordat.simulation.internal.machines.IntendedFailure;
import io.concordat.simulation.internal.machines.RegisterMachine;
import io.concordat.simulation.internal.world.Configurations;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine under test, between the replica and the invariants. A command has an id in front, which is
 * removed here. A reply gets its position in the committed order in front, and an answer the index that the query
 * saw: so clients can compare what they receive with what was executed.
 */
public final class ObservedMachine implements StateMachine, MachineWrapper {

    private static final Bytes MACHINE = Bytes.utf8("m");
    private static final Bytes COUNTERS = Bytes.utf8("c");
    /** What a state has seen last. Only the state itself can tell that, after a handover or a snapshot. */
    private static final Bytes LAST_COMMAND = Bytes.utf8("last command");

    private static final Bytes LAST_TIME = Bytes.utf8("last time");
    private static final Bytes SERVICES = Bytes.utf8("s");

    private final Supplier<StateMachine> source;
    private final ReplicaMonitor monitor;
    private final Invariants invariants;
    private final int node;
    private CallReports reports;
    private StateMachine machine;
    /** The same, without the wrapper that reports its mistakes. */
    private StateMachine hosted;

    private final @Nullable Services services;
    private final int build;
    private final long epoch;
    private @Nullable KeyedState counters;
    private Bytes lastCommand = Bytes.EMPTY;

    /**
     * @param build above 0 it has other services or, without services, counts its calls in the state
     * @param epoch whose entries it may execute
     */
    public ObservedMachine(
            Supplier<StateMachine> source, @Nullable Services services, int build, long epoch, ReplicaMonitor monitor) {
        this.services = services;
        this.source = source;
        this.build = build;
        this.epoch = epoch;
        this.hosted = source.get();
        this.machine = hosted;
        this.monitor = monitor;
        this.invariants = monitor.invariants();
        this.node = monitor.node();
        this.reports = new CallReports(invariants);
    }

    @Override
    public void open(KeyedState state) {
        reports = Objects.requireNonNullElseGet(monitor.unfinishedBatch, () -> new CallReports(invariants));
        monitor.unfinishedBatch = null;
        hosted = source.get();
        ReaderRules.check(hosted, source);
        machine = invariants.machine.watch(node, hosted, epoch > 0);
        OpenCall.beginsAt(state.scoped(MACHINE));
        OpenCall.wrapping(this::drive, () -> machine.open(state.scoped(MACHINE)));
        counters = state.scoped(COUNTERS);
        if (services != null) {
            services.open(state.scoped(SERVICES));
        }
    }

    @Override
    public @Nullable DurableStore durableStore() {
        return machine.durableStore();
    }

    @Override
    public String version() {
        return machine.version() + (services == null ? "" : ", " + services.version()) + ", build " + build;
    }

    private long stored(Bytes key, long absent) {
        return key.equals(LAST_COMMAND) ? StateDamage.undamaged(raw(key, absent)) : raw(key, absent);
    }

    private long raw(Bytes key, long absent) {
        Bytes value = Objects.requireNonNull(counters, "opened").get(key);
        return value == null ? absent : RegisterMachine.unsigned(value);
    }

    /** That value also carries the damage that the simulator inflicts. */
    private void storeLast(CommandPosition position, Command command) {
        if (epoch == 0) {
            invariants.states.executesInFirstEpoch(node, position.index(), build);
        }
        store(
                LAST_COMMAND,
                monitor.damage.stored(
                        raw(LAST_COMMAND, 0), position.order(), Objects.requireNonNull(counters), command));
    }

    private void store(Bytes key, long value) {
        Objects.requireNonNull(counters, "opened")
                .put(key, new ByteWriter(8).u64(value).toBytes());
    }

    /** Begins each call that may write. */
    private void enter(long clusterNanos) {
        reports.lastCallStands();
        if (reports.begins()) {
            invariants.execution.opened(node, CommandPosition.indexOf(stored(LAST_COMMAND, 0)));
            invariants.clients.opened(node, stored(LAST_TIME, -1));
        }
        reportVersion();
        store(LAST_TIME, clusterNanos);
        invariants.execution.clusterTime(node, clusterNanos);
        monitor.calls(epoch, clusterNanos);
    }

    /** Not in {@code open}, which also runs in the trial of an upgrade that may never happen. */
    private void reportVersion() {
        invariants.clients.runs(Configurations.upgradesBefore(build), () -> MachineOnDisk.unwrap(hosted)
                .version());
    }

    private void reportRequest(long index, long clusterNanos) {
        invariants.clients.batchTime(index, clusterNanos);
        if (monitor.awaitsUpgrade(build)) {
            invariants.clients.beforeLastUpgrade(index);
        }
    }

    /** Two replicas that execute one call under different versions have different states from then on. */
    private void count(String call) {
        if (services == null) {
            // Also in build 0: a full state would refuse every command that adds this key.
            Bytes key = Bytes.utf8(call);
            store(key, stored(key, 0) + build);
        }
    }

    @Override
    public Bytes apply(Command command) {
        long index = command.index();
        long id = PaddedCommands.id(command.bytes());
        Bytes inner = PaddedCommands.command(command.bytes());

        enter(command.clusterNanos());
        CommandPosition position = reports.executes(command);
        lastCommand = command.bytes();
        monitor.executes(epoch, index, command.clientKey());
        invariants.execution.follows(node, stored(LAST_COMMAND, 0), position);
        if (monitor.damage.pending()) {
            monitor.changes.deviate(command);
        }
        storeLast(position, command);
        invariants.execution.sessionCommand(node, command.session(), command.number(), index);
        invariants.clients.executes(command.session(), command.clusterNanos());
        if (services != null && PaddedCommands.isForService(command.bytes())) {
            if (monitor.hostile(command.clientKey())) {
                invariants.rates.hostileClientUsesServices();
            }
            Bytes reply = services.apply(new InnerCommand(command, command.bytes()));
            invariants.execution.result(node, position, command.bytes(), command.clusterNanos(), reply);
            return reply;
        }
        if (!monitor.hostile(command.clientKey())) {
            reports.effect(() -> invariants.clients.ran(id, position));
        }
        count("apply");
        Bytes reply;
        try {
            reply = machine.apply(new InnerCommand(command, inner));
        } catch (IntendedFailure | NoDateException e) {
            invariants.execution.result(node, position, inner, command.clusterNanos(), Bytes.utf8("failed"));
            throw e;
        }
        invariants.execution.result(node, position, inner, command.clusterNanos(), reply);
        reportRequest(index, command.clusterNanos());
        boolean listed = EngineCall.of(command).reachesListeners();
        String caller = command.clientName().orElse("");
        Instant date = dateOf(command);
        reports.effect(() -> {
            invariants.clients.replied(position, date, caller, inner, reply);
            monitor.executed(position, id, inner, reply, listed);
        });
        return new ByteWriter(12 + reply.length())
                .u64(index)
                .u32(position.offset())
                .raw(reply)
                .toBytes();
    }

    @Override
    public boolean onlyAdds(Bytes command) {
        return machine.onlyAdds(PaddedCommands.command(command));
    }

    @Override
    public Access accessOfCommand(Bytes command) {
        return forMachine(command)
                ? needingRights(machine.accessOfCommand(PaddedCommands.command(command)), Access.WRITE_ALL)
                : Access.WRITE_ALL;
    }

    @Override
    public Access accessOfQuery(Bytes query) {
        return needingRights(machine.accessOfQuery(query), Access.READ_ALL);
    }

    /**
     * The invariants take any reply to a key without rights for a violation. But a machine may ask for no right, as a
     * typed one does for a request of a later version.
     */
    private static Access needingRights(Access declared, Access all) {
        return declared.equals(Access.NONE) ? all : declared;
    }

    @Override
    public Access accessOfEvent(Bytes event) {
        return machine.accessOfEvent(event);
    }

    /** The engine asks only when it undoes the command. */
    @Override
    public boolean keyedOnly(Bytes command) {
        reports.lastCallIsUndone();
        return forMachine(command) && machine.keyedOnly(PaddedCommands.command(command));
    }

    @Override
    public boolean rolledBack() {
        reports.lastCallIsUndone();
        boolean staysInUse =
                (services == null || forMachine(lastCommand)) ? machine.rolledBack() : services.rolledBack();
        monitor.unfinishedBatch = staysInUse ? null : reports;
        return staysInUse;
    }

    /** A query has no id in front. */
    @Override
    public boolean isFast(Bytes request) {
        return invariants.clients.isQuery(request)
                ? machine.isFast(request)
                : forMachine(request) && machine.isFast(PaddedCommands.command(request));
    }

    private boolean forMachine(Bytes command) {
        return services == null || !PaddedCommands.isForService(command);
    }

    @Override
    public void settled(long settledIndex, long clusterNanos) {
        reports.lastCallStands();
        invariants.feed.settled(node, settledIndex);
        invariants.positions.settled(settledIndex);
        machine.settled(settledIndex, clusterNanos);
    }

    @Override
    public SortedMap<String, Long> metrics() {
        monitor.damage.holds(raw(LAST_COMMAND, 0));
        return machine.metrics();
    }

    @Override
    public Bytes query(Query query) {
        reportVersion();
        reportRequest(query.index(), query.clusterNanos());
        monitor.damage.answers(raw(LAST_COMMAND, 0));
        invariants.learners.answered(node);
        return withIndex(query, machine.query(query));
    }

    private @Nullable Instant dateOf(Expiry context) {
        monitor.calls(epoch, context);
        return context.hasDate() ? context.date() : null;
    }

    private static Bytes withIndex(Query query, Bytes answer) {
        return new ByteWriter(8 + answer.length())
                .u64(query.index())
                .raw(answer)
                .toBytes();
    }

    @Override
    public StateMachine wrapped() {
        return hosted;
    }

    @Override
    public View visible(View heap, @Nullable View store) {
        return MachineWrapper.visibleTo(hosted, KeyedState.readOnly(heap).scoped(MACHINE), store);
    }

    /** It reports nothing to the invariants, because none of its calls has an effect. */
    @Override
    public StateMachine asReader() {
        StateMachine own = MachineWrapper.readerOf(hosted);
        return new StateMachine() {
            @Override
            public void open(KeyedState state) {
                own.open(state);
            }

            @Override
            public Bytes apply(Command command) {
                return forMachine(command.bytes())
                        ? own.apply(new InnerCommand(command, PaddedCommands.command(command.bytes())))
                        : Bytes.EMPTY;
            }

            @Override
            public Bytes query(Query query) {
                return withIndex(query, own.query(query));
            }
        };
    }

    @Override
    public AnswerCheck handedToReader(Query query, Supplier<Bytes> executing) {
        Bytes expected = answerOrNull(executing);
        long extraNanos = monitor.lengthOf(query);
        return new AnswerCheck() {
            @Override
            public void answered(@Nullable Bytes answer, @Nullable Throwable thrown) {
                invariants.machine.readerAnswered(node, query, withoutIndex(answer), withoutIndex(expected));
            }

            @Override
            public long extraNanos() {
                return extraNanos;
            }
        };
    }

    private static @Nullable Bytes answerOrNull(Supplier<Bytes> executing) {
        try {
            return executing.get();
        } catch (MachineFailure reported) {
            return null;
        }
    }

    private static @Nullable Bytes withoutIndex(@Nullable Bytes answer) {
        return answer == null ? null : answer.slice(Long.BYTES, answer.length() - Long.BYTES);
    }

    @Override
    public void expire(Expiry due) {
        enter(due.clusterNanos());
        invariants.execution.expires(node, due.clusterNanos(), nextDeadline());
        count("expire");
        if (services != null && services.nextDeadline() < machine.nextDeadline()) {
            services.expire(new InnerExpiry(due));
            return;
        }
        boolean movesEntries = hosted instanceof MachineOnDisk onDisk && onDisk.stepIsDue(due.clusterNanos());
        Instant date = dateOf(due);
        machine.expire(new InnerExpiry(due));
        if (!movesEntries) {
            reports.expired(due.clusterNanos(), date);
        }
    }

    private void drive(boolean callback, Expiry now, Consumer<Expiry> work) {
        enter(now.clusterNanos());
        work.accept(new InnerExpiry(now));
        if (callback) {
            count("expire");
            reports.expired(now.clusterNanos(), dateOf(now));
        }
    }

    @Override
    public long nextDeadline() {
        return Math.min(machine.nextDeadline(), services == null ? Long.MAX_VALUE : services.nextDeadline());
    }

    @Override
    public void sessionEnded(Bytes session, Expiry at) {
        enter(at.clusterNanos());
        invariants.clients.ended(node, session);
        monitor.calls(epoch, at);
        count("sessionEnded");
        machine.sessionEnded(session, new InnerExpiry(at));
        if (services != null) {
            services.sessionEnded(session, new InnerExpiry(at));
        }
    }

    @Override
    public void restored(long floor) {
        machine.restored(floor);
        if (services != null) {
            services.restored(floor);
        }
    }

    @Override
    public void restoredBefore(long floor, String earlierVersion) {
        machine.restoredBefore(floor, earlierVersion);
        if (services != null) {
            services.restoredBefore(floor, earlierVersion);
        }
    }

    @Override
    public @Nullable Frozen freeze() {
        return machine.freeze();
    }

    @Override
    public void restore(InputStream from) throws IOException {
        machine.restore(from);
    }

    private class InnerExpiry implements Expiry, WrappedCall {
        private final Expiry outer;

        InnerExpiry(Expiry outer) {
            this.outer = outer;
        }

        @Override
        public Expiry wrapped() {
            return outer;
        }

        @Override
        public long clusterNanos() {
            return outer.clusterNanos();
        }

        @Override
        public Instant date() {
            return outer.date();
        }

        @Override
        public boolean hasDate() {
            return outer.hasDate();
        }

        @Override
        public void publishChange(Bytes command, Bytes reply) {
            outer.publishChange(command, reply);
        }

        @Override
        public long sessionDeadline(Bytes session) {
            return outer.sessionDeadline(session);
        }

        @Override
        public int revision() {
            return outer.revision();
        }

        @Override
        public void emit(Bytes session, Bytes event) {
            long clusterNanos = clusterNanos();
            reports.effect(() -> invariants.clients.emitted(node, session, event, clusterNanos));
            outer.emit(session, event);
        }
    }

    private final class InnerCommand extends InnerExpiry implements Command {
        private final Command outer;
        private final Bytes bytes;

        InnerCommand(Command outer, Bytes bytes) {
            super(outer);
            this.outer = outer;
            this.bytes = bytes;
        }

        @Override
        public Bytes bytes() {
            return bytes;
        }

        @Override
        public Bytes session() {
            return outer.session();
        }

        @Override
        public long number() {
            return outer.number();
        }

        @Override
        public Bytes clientKey() {
            return outer.clientKey();
        }

        @Override
        public boolean has(Access access) {
            return outer.has(access);
        }

        @Override
        public Optional<String> clientName() {
            return outer.clientName();
        }

        @Override
        public void waiveStateLimits() {
            outer.waiveStateLimits();
        }

        @Override
        public boolean maySpeakFor(Bytes other) {
            return outer.maySpeakFor(other);
        }

        @Override
        public long index() {
            return outer.index();
        }
    }
}
