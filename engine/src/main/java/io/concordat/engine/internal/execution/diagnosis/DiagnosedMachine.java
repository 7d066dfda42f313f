package io.concordat.engine.internal.execution.diagnosis;

import io.concordat.api.Access;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.Expiry;
import io.concordat.api.InvalidSelectionException;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMachine.Frozen;
import io.concordat.api.internal.OpenCall;
import io.concordat.batch.internal.NoDateException;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.SkipsTime;
import io.concordat.engine.internal.execution.diagnosis.RecordFormats.OpenedMap;
import io.concordat.engine.internal.execution.diagnosis.WriteComparison.Call;
import io.concordat.engine.internal.execution.diagnosis.WriteComparison.Write;
import io.concordat.engine.internal.state.store.StoreState;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.machine.internal.MachineWrapper;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A user's state machine in a test. It behaves as before, and reports its writes and its exceptions. */
public final class DiagnosedMachine implements StateMachine, SkipsTime, MachineWrapper {
    /** Sets the keys of a store apart from those of the keyed state. */
    private static final Bytes IN_STORE = Bytes.utf8("store:");

    private final StateMachine machine;
    private final int member;
    private final WriteListener comparison;
    private final Consumer<FailedCall> failures;
    private final SkipsTime time;
    private final SortedMap<Bytes, Write> writes = new TreeMap<>();
    private @Nullable RecordFormats formats;
    /** Its formats count once it runs, because the upgrade may refuse it. */
    private @Nullable Runnable unreported;

    private boolean opening;
    private @Nullable StoreState store;
    private @Nullable Bytes lastCommand;
    private long clusterNanos = -1;
    /** Calls of expire at {@link #clusterNanos}. Batches may share a time, so on a restored state this is unknown. */
    private int timers;

    private boolean timersKnown;

    /** False in the trial before a change, which each member makes on another state. */
    private boolean inReplica;

    public DiagnosedMachine(
            StateMachine machine, int member, WriteListener comparison, Consumer<FailedCall> failures, SkipsTime time) {
        this.machine = Objects.requireNonNull(machine, "the supplier of the state machine returned null");
        this.member = member;
        this.comparison = comparison;
        this.failures = failures;
        this.time = time;
    }

    public DiagnosedMachine reportingFormatsTo(RecordFormats ofGroup) {
        formats = ofGroup;
        return this;
    }

    @Override
    public StateMachine wrapped() {
        return machine;
    }

    @Override
    public AnswerCheck handedToReader(Query query, Supplier<Bytes> executing) {
        return (answer, thrown) -> {
            if (thrown != null && !(thrown instanceof InvalidSelectionException)) {
                failures.accept(new FailedCall(member, "query", query.bytes(), thrown));
            }
        };
    }

    @Override
    public Skipped skipped(long index) {
        return time.skipped(index);
    }

    @Override
    public void executed(long index, boolean leavesTimers) {
        time.executed(index, leavesTimers);
    }

    @Override
    public void open(KeyedState state) {
        clusterNanos = -1;
        timersKnown = false;
        Call call = comparison.opensFirst(member) ? new Call("open() at index", 0, Bytes.EMPTY, 0) : null;
        Set<OpenedMap> maps = new LinkedHashSet<>();
        Consumer<OpenedMap> opened = map -> {
            // A machine may also create a map for each command.
            if (opening) {
                maps.add(map);
            }
        };
        KeyedState recording = new RecordingState(state, Bytes.EMPTY, writes, opened);
        Runnable open = () -> run("open", call, () -> OpenCall.wrapping(this::drive, () -> machine.open(recording)));
        opening = true;
        store = StoreState.of(durableStore());
        if (store == null) {
            open.run();
        } else {
            store.opening(stored -> new RecordingState(stored, IN_STORE, writes, opened), open);
        }
        opening = false;
        RecordFormats ofGroup = formats;
        OpenCall declared = OpenCall.current();
        unreported = ofGroup == null
                ? null
                : () -> {
                    ofGroup.opened(MachineOnDisk.unwrap(machine), maps);
                    if (declared != null) {
                        ofGroup.declares(MachineOnDisk.unwrap(machine).version(), declared.schema());
                    }
                };
    }

    @Override
    public Bytes apply(Command command) {
        advance(command);
        lastCommand = command.bytes();
        Call call = new Call(
                "the command at index", command.index(), command.session().compact(), command.number());
        return compared("apply", call, () -> machine.apply(command));
    }

    @Override
    public void expire(Expiry due) {
        advance(due);
        boolean moves = machine instanceof MachineOnDisk onDisk && onDisk.stepIsDue(clusterNanos);
        String kind = moves ? "the move to disk at cluster time" : EarlierCommands.TIMER;
        Call call = new Call(kind, clusterNanos, Bytes.EMPTY, ++timers);
        run("expire", timersKnown ? call : null, () -> machine.expire(due));
    }

    private void drive(boolean callback, Expiry now, Consumer<Expiry> work) {
        advance(now);
        String kind = callback ? EarlierCommands.TIMER : "the upkeep of timers and indexes at cluster time";
        Call call = new Call(kind, clusterNanos, Bytes.EMPTY, ++timers);
        run("expire", timersKnown ? call : null, () -> work.accept(now));
    }

    @Override
    public void sessionEnded(Bytes session, Expiry at) {
        advance(at);
        Call call = new Call("sessionEnded() at cluster time", clusterNanos, session, 0);
        run("sessionEnded", call, () -> machine.sessionEnded(session, at));
    }

    @Override
    public void restored(long floor) {
        run("restored", new Call("restored() with the floor", floor, Bytes.EMPTY, 0), () -> machine.restored(floor));
    }

    @Override
    public void restoredBefore(long floor, String earlierVersion) {
        Call call = new Call("restoredBefore() with the floor", floor, Bytes.EMPTY, 0);
        run("restoredBefore", inReplica ? call : null, () -> machine.restoredBefore(floor, earlierVersion));
    }

    private void advance(Expiry to) {
        if (to.clusterNanos() != clusterNanos) {
            timersKnown = clusterNanos >= 0;
            timers = 0;
            clusterNanos = to.clusterNanos();
        }
    }

    private void run(String method, @Nullable Call call, Runnable work) {
        lastCommand = null;
        compared(method, call, () -> {
            work.run();
            return Bytes.EMPTY;
        });
    }

    private Bytes compared(String method, @Nullable Call call, Supplier<Bytes> work) {
        writes.clear();
        SortedMap<Bytes, Write> kept = new TreeMap<>();
        Bytes reply = null;
        try {
            reply = reported(method, lastCommand, work);
            kept.putAll(writes); // The engine undoes those of a failed call.
            return reply;
        } finally {
            if (call != null && !storeHasFailed()) {
                comparison.wrote(member, call, lastCommand, kept, reply);
            }
        }
    }

    /** The member then stops, through no fault of the machine, and repeats the call at its restart. */
    private boolean storeHasFailed() {
        return store != null && store.failure() != null;
    }

    private <T> T reported(String method, @Nullable Bytes request, Supplier<T> work) {
        try {
            return Objects.requireNonNull(work.get(), "it returned null");
        } catch (Throwable e) {
            if (storeHasFailed() || NoDateException.hasCaused(e)) {
                throw e;
            } else if (e instanceof InvalidSelectionException && method.equals("query")) {
                // It has changed nothing, and its caller gets the message.
                throw e;
            }
            // The engine executes a batch again after a failed nextDeadline, with other writes. After an error
            // of the JVM the member stops, and executes the call again at its restart.
            if (method.equals("nextDeadline") || (e instanceof Error && !(e instanceof AssertionError))) {
                comparison.stop();
            }
            failures.accept(new FailedCall(member, method, request, e));
            throw e;
        }
    }

    @Override
    public long nextDeadline() {
        return reported("nextDeadline", lastCommand, machine::nextDeadline);
    }

    @Override
    public Bytes query(Query query) {
        return reported("query", query.bytes(), () -> machine.query(query));
    }

    @Override
    public String version() {
        return reported("version", null, machine::version);
    }

    @Override
    public boolean onlyAdds(Bytes command) {
        return reported("onlyAdds", command, () -> machine.onlyAdds(command));
    }

    @Override
    public boolean keyedOnly(Bytes command) {
        return reported("keyedOnly", command, () -> machine.keyedOnly(command));
    }

    @Override
    public Access accessOfCommand(Bytes command) {
        return reported("accessOfCommand", command, () -> machine.accessOfCommand(command));
    }

    @Override
    public Access accessOfQuery(Bytes query) {
        return reported("accessOfQuery", query, () -> machine.accessOfQuery(query));
    }

    @Override
    public Access accessOfEvent(Bytes event) {
        return reported("accessOfEvent", event, () -> machine.accessOfEvent(event));
    }

    @Override
    public boolean rolledBack() {
        return reported("rolledBack", null, machine::rolledBack);
    }

    @Override
    public boolean isFast(Bytes request) {
        return reported("isFast", request, () -> machine.isFast(request));
    }

    @Override
    public void settled(long index, long clusterNanos) {
        inReplica = true;
        if (unreported != null) {
            unreported.run();
            unreported = null;
        }
        reported("settled", null, () -> {
            machine.settled(index, clusterNanos);
            return true;
        });
    }

    @Override
    public SortedMap<String, Long> metrics() {
        return reported("metrics", null, machine::metrics);
    }

    @Override
    public @Nullable DurableStore durableStore() {
        return reported("durableStore", null, () -> Optional.ofNullable(machine.durableStore()))
                .orElse(null);
    }

    @Override
    public @Nullable Frozen freeze() {
        return reported("freeze", null, () -> Optional.ofNullable(machine.freeze()))
                .orElse(null);
    }

    @Override
    public void restore(InputStream from) throws IOException {
        try {
            machine.restore(from);
        } catch (Throwable e) {
            failures.accept(new FailedCall(member, "restore", null, e));
            throw e;
        }
    }
}
