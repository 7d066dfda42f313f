package io.concordat.engine.internal.replica;

import io.concordat.api.StateMachine;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.config.Membership;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.execution.BundleResult;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.GroupMachine.Applied;
import io.concordat.engine.internal.execution.ReplyGroup.CachedReply;
import io.concordat.engine.internal.execution.Sessions.SessionEvents;
import io.concordat.engine.internal.replica.PendingBundles.Routes;
import io.concordat.engine.internal.replica.PendingBundles.SessionKey;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotSchedule;
import io.concordat.engine.internal.snapshot.SnapshotSchedule.Pace;
import io.concordat.engine.internal.snapshot.SnapshotWriter;
import io.concordat.engine.internal.snapshot.SnapshotWriter.WriteJob;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.transport.Frame;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes committed batches on a loop of its own and answers clients from there. Queries and requests for the state
 * wait here for their index. Methods without another note are for any thread.
 */
final class Applier {
    /** How long to wait for a snapshot that is being written, before looking again. */
    private static final long BUSY_NANOS = 50_000_000;
    /** Fewer are executed where they were committed, if they are fast: waking this loop's thread costs more. */
    private static final int HEADER_BYTES = 16 << 10;

    private static final long METRICS_NANOS = 1_000_000_000;

    private static final int FEW = 16;
    /** Bundles for whose commands receipts are given. */
    private static final int STORED_RUNS = 4_096;

    private final ReplicaContext context;
    private final int group;
    private final Loop loop;
    private final Clock clock;
    private final Routes routes;
    private final Listener listener;
    private final DueSnapshots snapshots;
    private final ExecutedRuns runs;
    final LongAdder batches = new LongAdder();
    final LongAdder commands = new LongAdder();
    /** How long executing batches has taken since the start. */
    final LongAdder applyNanos = new LongAdder();

    final Pauses pauses;
    private final TreeMap<Long, List<PendingReads.Read>> reads = new TreeMap<>();
    private final TreeMap<Long, List<Consumer<@Nullable FrozenGroup>>> freezes = new TreeMap<>();
    private @Nullable GroupMachine machine;
    private volatile SortedMap<String, Long> metrics;
    private long metricsAt;
    private volatile long applied;
    private volatile boolean stopped;

    /** The replica; called on the applying loop, about snapshots also in the pool. */
    interface Listener {
        Effect.RoleChanged role();

        void applied(long index, long nextDeadline, List<LogEntry> entries);

        /** A snapshot was taken or refused. */
        void snapshotEnded(Event event);

        void failed(Throwable cause);
    }

    /** An executed command's reply, and the index of its batch. */
    record Executed(long index, CachedReply reply) {}

    /** {@code restored}: the state from which execution continues, null for an empty one. It is not kept. */
    Applier(ReplicaContext context, Loop loop, @Nullable LoadedSnapshot restored, Routes routes, Listener listener) {
        this.context = context;
        this.group = context.groupId();
        this.loop = loop;
        this.clock = context.clock();
        this.routes = routes;
        this.listener = listener;
        this.pauses = new Pauses(clock);
        GroupMachine first = open(context, restored);
        this.machine = first;
        this.metrics = first.metrics();
        this.applied = first.appliedIndex();
        this.snapshots = new DueSnapshots(context, restored == null ? null : restored.manifest(), listener);
        this.runs = new ExecutedRuns(context.setup().protocol().proofs().certifies() ? STORED_RUNS : 0);
    }

    private static GroupMachine open(ReplicaContext context, @Nullable LoadedSnapshot from) {
        HostSetup setup = context.setup();
        Supplier<StateMachine> machines = context.group().machines();
        GroupMachine machine = from == null
                ? GroupMachine.empty(context.groupContext(), setup.limits(), setup.settings(), machines)
                : from.restore(context.groupContext(), setup.limits(), setup.settings(), machines);
        machine.publishChangesTo(context.group().changes());
        return machine;
    }

    void apply(List<LogEntry> entries) {
        Runnable all = guarded(() -> {
            long began = clock.monotonicNanos();
            for (LogEntry entry : entries) {
                applyOne(entry);
            }
            long ended = clock.monotonicNanos();
            applyNanos.add(ended - began);
            if (ended - metricsAt > METRICS_NANOS) {
                metricsAt = ended;
                metrics = machine().metrics();
            }
            listener.applied(machine().appliedIndex(), machine().nextDeadline(), entries);
        });
        if (few(entries)) {
            runInlineIf(() -> entries.stream().allMatch(e -> machine().isFast(e.batch())), all);
        } else {
            loop.execute(all);
        }
    }

    private static boolean few(List<LogEntry> entries) {
        int count = 0;
        for (LogEntry entry : entries) {
            for (Bundle bundle : entry.batch().bundles()) {
                count += bundle.count();
            }
        }
        return count <= FEW && entries.size() <= FEW;
    }

    /** Runs {@code task} on this thread when the loop is idle and the machine, asked on the loop, is quick about it. */
    private void runInlineIf(BooleanSupplier fast, Runnable task) {
        Thread caller = Thread.currentThread();
        boolean[] here = {true};
        loop.executeHereWhenIdle(guarded(() -> {
            if (here[0] && Thread.currentThread() == caller && !fast.getAsBoolean()) {
                // The order is kept: only this caller hands over ordered tasks, and it is here.
                loop.execute(task);
            } else {
                task.run();
            }
        }));
        here[0] = false;
    }

    /**
     * Replaces the state by that of a snapshot; {@code then} runs on this loop. The old state is released before {@code
     * from} loads the new one, so that the heap need not hold both.
     */
    void swap(Supplier<LoadedSnapshot> from, Runnable then) {
        onLoop(() -> {
            machine = null;
            snapshots.writer.breakOff();
            LoadedSnapshot loaded = from.get();
            machine = open(context, loaded);
            snapshots.restored(loaded.manifest());
            passed(machine().appliedIndex());
            while (!freezes.isEmpty() && freezes.firstKey() < applied) {
                freezes.pollFirstEntry().getValue().forEach(waiting -> waiting.accept(null));
            }
            listener.applied(applied, machine().nextDeadline(), List.of());
            then.run();
        });
    }

    /** Never called while a state is being replaced: both happen on this loop. */
    private GroupMachine machine() {
        GroupMachine here = machine;
        if (here == null) {
            throw new IllegalStateException("the state is being replaced");
        }
        return here;
    }

    /** Takes a snapshot once everything handed over before is executed. */
    void takeSnapshot() {
        onLoop(() -> {
            if (!snapshots.takeNow(machine())) {
                loop.schedule(BUSY_NANOS, this::takeSnapshot);
            }
        });
    }

    /** As {@link #takeSnapshot}, right after the entry at {@code index}, which was not handed over yet. */
    void takeSnapshotAt(long index) {
        onLoop(() -> snapshots.takeAt(index));
    }

    /** Answers {@code queries} from the state at {@code index} or later. */
    void read(long index, List<PendingReads.Read> queries) {
        Runnable all = guarded(() -> {
            if (machine().appliedIndex() >= index) {
                queries.forEach(this::answer);
            } else {
                reads.computeIfAbsent(index, i -> new ArrayList<>()).addAll(queries);
            }
        });
        if (queries.size() <= FEW) {
            runInlineIf(() -> queries.stream().allMatch(q -> machine().isFast(q.query())), all);
        } else {
            loop.execute(all);
        }
    }

    /**
     * Hands {@code then} the state at exactly {@code index} (0: the current one), or null when that index has passed or
     * was not reached within {@code waitNanos}.
     */
    void freezeAt(long index, long waitNanos, Consumer<@Nullable FrozenGroup> then) {
        onLoop(() -> {
            long now = machine().appliedIndex();
            if (index == 0 || index == now) {
                then.accept(machine().freeze());
            } else if (index < now || waitNanos <= 0) {
                then.accept(null);
            } else {
                freezes.computeIfAbsent(index, i -> new ArrayList<>()).add(then);
                loop.schedule(waitNanos, () -> giveUp(index, then));
            }
        });
    }

    /** Hands {@code then} the reply to a command, or null when it is not stored here. */
    void recall(Bytes session, long number, Consumer<@Nullable Executed> then) {
        onLoop(() -> {
            CachedReply reply = machine().reply(session, number);
            long index = runs.indexOf(session, number);
            then.accept(reply == null || index == 0 ? null : new Executed(index, reply));
        });
    }

    private void giveUp(long index, Consumer<@Nullable FrozenGroup> then) {
        List<Consumer<@Nullable FrozenGroup>> waiting = freezes.get(index);
        if (waiting != null && waiting.remove(then)) {
            if (waiting.isEmpty()) {
                freezes.remove(index);
            }
            then.accept(null);
        }
    }

    private void applyOne(LogEntry entry) {
        Consumer<BundleResult> deliver = result -> {
            if (result.error() == null) {
                commands.add(result.count());
            }
            runs.executed(result, entry.index());
            reply(result, entry.index());
        };
        Applied done = machine().apply(entry, query -> routes.of(SessionKey.of(query)) != null, deliver);
        batches.increment();
        done.results().forEach(deliver);
        if (sendsEvents()) {
            done.events().forEach(this::send);
        }
        snapshots.executed(entry, machine());
        passed(done.index());
    }

    private void passed(long index) {
        applied = index;
        while (!reads.isEmpty() && reads.firstKey() <= applied) {
            reads.pollFirstEntry().getValue().forEach(this::answer);
        }
        List<Consumer<@Nullable FrozenGroup>> waiting = freezes.remove(applied);
        if (waiting != null) {
            FrozenGroup frozen = machine().freeze();
            waiting.forEach(then -> then.accept(frozen));
        }
    }

    private void reply(BundleResult result, long index) {
        Routes.Route route = routes.of(new SessionKey(result.session(), result.clientKey()));
        if (route == null) {
            return;
        }
        for (BundleResult part : result.parts(mostReplyBytes())) {
            route.connection()
                    .send(ClientFrames.replies(
                            group, part, index, listener.role().leader()));
        }
        if (sendsEvents() && result.error() == null && route.greet()) {
            // A reconnected client may have missed events that were sent over its old connection.
            for (SessionEvents events : machine().unacknowledgedEvents(result.session())) {
                route.connection().send(ClientFrames.events(group, events));
            }
        }
    }

    /** Beside the results a frame holds a header. */
    private int mostReplyBytes() {
        return context.limits().peerFrameBytes() - HEADER_BYTES;
    }

    private boolean sendsEvents() {
        return context.everyMember() || listener.role().role().leads();
    }

    private void send(SessionEvents events) {
        Routes.Route route = routes.of(new SessionKey(events.session(), events.clientKey()));
        if (route != null) {
            route.connection().send(ClientFrames.events(group, events));
        }
    }

    private void answer(PendingReads.Read query) {
        Frame reply;
        try {
            Bytes answer = machine().query(query.query());
            reply = answer.length() <= mostReplyBytes()
                    ? ClientFrames.answer(group, query.id(), machine().appliedIndex(), answer)
                    : noAnswer(
                            query,
                            ErrorCode.REPLY_DROPPED,
                            BundleResult.tooLarge("the answer", answer.length(), mostReplyBytes()));
        } catch (IllegalStateException e) {
            reply = noAnswer(query, ErrorCode.INTERNAL, String.valueOf(e.getMessage()));
        }
        query.answer(reply);
    }

    private Frame noAnswer(PendingReads.Read query, ErrorCode code, String why) {
        return ClientFrames.noAnswer(group, query.id(), new ClientFrames.Refusal(code, why));
    }

    private void onLoop(Runnable task) {
        loop.execute(guarded(task));
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            if (stopped) {
                return;
            }
            long began = clock.monotonicNanos();
            try {
                task.run();
            } catch (Throwable e) {
                stopped = true;
                listener.failed(e);
            }
            pauses.since(began);
        };
    }

    void stop() {
        stopped = true;
        snapshots.writer.stop();
    }

    /** The last index executed. */
    long applied() {
        return applied;
    }

    /** The metrics of the state machine, about a second old. */
    SortedMap<String, Long> metrics() {
        return metrics;
    }

    /** The log index of recently executed commands, for receipts. Confined to the applying loop. */
    private static final class ExecutedRuns {
        private final int most;
        private final Deque<Run> runs = new ArrayDeque<>();

        /** Consecutive commands of one bundle. */
        private record Run(Bytes session, long first, int count, long index) {
            boolean holds(Bytes ofSession, long number) {
                return number >= first && number - first < count && session.equals(ofSession);
            }
        }

        /** @param most how many bundles are stored; 0 where members give no receipts */
        ExecutedRuns(int most) {
            this.most = most;
        }

        void executed(BundleResult result, long index) {
            ErrorCode error = result.error();
            if (most == 0 || error != null || result.kind() != Bundle.Kind.COMMANDS) {
                return;
            }
            // Compact: a slice would keep the whole frame in memory.
            runs.addLast(new Run(result.session().compact(), result.firstNumber(), result.count(), index));
            if (runs.size() > most) {
                runs.removeFirst();
            }
        }

        /** The index of the first stored batch with the command, 0 for none. */
        long indexOf(Bytes session, long number) {
            for (Run run : runs) {
                if (run.holds(session, number)) {
                    return run.index();
                }
            }
            return 0;
        }
    }

    /**
     * Takes a snapshot where one is due or requested, unless the previous one is still being written. Confined to the
     * applying loop.
     */
    private static final class DueSnapshots {
        private final SnapshotSchedule schedule;
        private final SnapshotWriter writer;
        private final Membership genesis;
        private final boolean used;
        private final Listener listener;
        private LogTail last;
        private long requestedAt;

        /** {@code restored}: the snapshot from which execution continues, null for none. */
        DueSnapshots(ReplicaContext context, @Nullable Manifest restored, Listener listener) {
            HostSetup setup = context.setup();
            this.schedule = new SnapshotSchedule(
                    setup.settings(),
                    setup.protocol().snapshotStride(setup.settings()),
                    restored == null ? Pace.NONE : restored.pace());
            this.writer = new SnapshotWriter(
                    context.store(),
                    setup.runtime().pool(),
                    context.readLoop(),
                    setup.runtime().clock(),
                    setup.settings(),
                    listener::snapshotEnded);
            this.genesis = setup.genesis().withoutClients();
            this.used = setup.protocol().compacts();
            this.last = restored == null ? LogTail.EMPTY : restored.id().position();
            this.listener = listener;
        }

        private void refuse(String reason) {
            listener.snapshotEnded(new Event.SnapshotRefused(reason));
        }

        /** {@code machine} has just executed {@code entry}. */
        void executed(LogEntry entry, GroupMachine machine) {
            last = new LogTail(entry.term(), entry.index(), entry.hash());
            boolean due = schedule.executed(entry);
            boolean requested = entry.index() == requestedAt;
            if (requested && !writer.ready(true)) {
                refuse("the previous snapshot is still being written, or none can be");
            } else if (requested || (due && used && writer.ready(false))) {
                take(machine);
            }
        }

        /** Takes a snapshot after the entry at {@code index}. */
        void takeAt(long index) {
            if (index <= last.index()) {
                refuse("its index has passed");
            } else {
                requestedAt = index;
            }
        }

        /** Takes a snapshot or refuses it; returns false while the previous one is being written. */
        boolean takeNow(GroupMachine machine) {
            if (!used) {
                refuse("the protocol makes no use of snapshots");
            } else if (writer.hasStopped()) {
                refuse("the node is stopping");
            } else if (last.index() == 0) {
                refuse("nothing has been executed yet");
            } else if (writer.ready(true)) {
                take(machine);
            } else {
                return false;
            }
            return true;
        }

        private void take(GroupMachine machine) {
            Membership known = machine.membership();
            writer.take(
                    machine.freeze(),
                    new WriteJob.Metadata(last.term(), last.hash(), known == null ? genesis : known, schedule.pace()));
        }

        void restored(Manifest from) {
            last = from.id().position();
            schedule.restored(from.pace());
        }
    }

    /**
     * The longest time in the last minute that a loop of this replica was blocked: how late a tick came on the group's
     * loop, and how long one task held the applying loop. Thread-safe.
     */
    static final class Pauses {
        private static final int SECONDS = 60;
        private static final long SECOND_NANOS = 1_000_000_000L;

        private final Clock clock;
        private final long[] longest = new long[SECONDS]; // under this
        private final long[] second = new long[SECONDS]; // under this

        Pauses(Clock clock) {
            this.clock = clock;
        }

        /** A task that was due, or began, at {@code since} (monotonic) has ended now. */
        void since(long since) {
            long now = clock.monotonicNanos();
            long at = now / SECOND_NANOS;
            int slot = (int) Math.floorMod(at, (long) SECONDS);
            synchronized (this) {
                if (second[slot] != at) {
                    second[slot] = at;
                    longest[slot] = 0;
                }
                longest[slot] = Math.max(longest[slot], now - since);
            }
        }

        synchronized long longestMillis() {
            long oldest = clock.monotonicNanos() / SECOND_NANOS - SECONDS;
            long found = 0;
            for (int i = 0; i < SECONDS; i++) {
                found = second[i] > oldest ? Math.max(found, longest[i]) : found;
            }
            return found / 1_000_000;
        }
    }
}
