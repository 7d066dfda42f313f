package io.concordat.simulation.internal.invariants;

import io.concordat.api.Outcome;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.execution.diagnosis.FailedCall;
import io.concordat.simulation.Workload;
import io.concordat.simulation.internal.invariants.ExecutionInvariants.CommandPosition;
import io.concordat.simulation.internal.machines.TypedModel;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What clients may rely on: the order, the meaning and the uniqueness of their operations, and their events. */
public final class ClientInvariants {
    /** Virtual time; without other clients that flood the cluster, a request takes some milliseconds. */
    private static final long MAX_WAIT_NANOS = 250_000_000;

    /** Too many reads of the client wait, the state machine has thrown, or its answer is too long. */
    private static final Set<String> FINAL_FOR_READS = Set.of("BUSY", "INTERNAL", "REPLY_DROPPED");

    private static final Set<String> UNDONE = Set.of("FAILED", "STATE_FULL", "NO_DATE");

    private final Checks checks;
    private final Workload.Model model;
    final ModelledCommands history;
    private long modelled = -1;
    private long timerNanos = -1;
    private int timers;
    private int upgrades = -1;
    private String version = "";
    private long lastBeforeUpgrade = -1;
    private long answered;
    // Only looked up: the order of a hash table cannot influence a run.
    private final Map<Long, Long> positions = new HashMap<>();
    private final Map<Long, Long> batchTimes = new HashMap<>();
    private final Set<Bytes> queries = new HashSet<>();
    private final Set<Long> refused = new HashSet<>();
    private final TreeMap<Bytes, List<Emitted>> emitted = new TreeMap<>();
    private final TreeMap<Integer, TreeMap<Bytes, Integer>> emittedBy = new TreeMap<>();
    private final TreeMap<Integer, Long> restored = new TreeMap<>();
    private final TreeMap<Bytes, Long> delivered = new TreeMap<>();

    private final Set<Bytes> ended = new HashSet<>();
    private final TreeMap<Integer, Set<Bytes>> endedBy = new TreeMap<>();
    private final TreeMap<Bytes, Long> orphaned = new TreeMap<>();

    private final Set<Hash> agreed = new HashSet<>();
    private final Map<Bytes, Long> renewed = new HashMap<>();
    private long agreedNanos;

    private record Emitted(Bytes event, long clusterNanos) {}

    public ClientInvariants(Checks checks, Workload.Model model) {
        this.checks = checks;
        this.model = model;
        this.history = new ModelledCommands(model);
    }

    /** A replica has executed a command. The model gets each position once and must give the same reply. */
    public void replied(CommandPosition position, @Nullable Instant date, String caller, Bytes command, Bytes reply) {
        if (position.order() <= modelled) {
            return;
        }
        modelled = position.order();
        ModelledCommands.Answered call = new ModelledCommands.Answered(caller, command, reply);
        compare("reply-equals-replay", position.index(), call, () -> {
            tellDate(date);
            return model.replyToCaller(caller, modelled, command, reply, batchTimes.getOrDefault(position.index(), 0L));
        });
        history.add(position, call);
    }

    /** A replica has called {@code expire}, as call {@code number} at this time. The model gets each call once. */
    public void expired(long clusterNanos, @Nullable Instant date, int number) {
        if (clusterNanos < timerNanos || (clusterNanos == timerNanos && number <= timers)) {
            return;
        }
        timerNanos = clusterNanos;
        timers = number;
        try {
            tellDate(date);
            model.timerRan(clusterNanos);
        } catch (AssertionError | RuntimeException e) {
            checks.violated(
                    "timer-equals-replay",
                    "expire() at cluster time " + clusterNanos + ": " + FailedCall.withUsersLines(e)
                            + history.describeLast());
        }
        history.addTimer(clusterNanos);
    }

    private void tellDate(@Nullable Instant date) {
        if (date != null) {
            model.atDate(date);
        }
    }

    /** A replica uses the machine that follows so many upgrades. The model learns of each new version once. */
    public void runs(int afterUpgrades, Supplier<String> name) {
        if (afterUpgrades <= upgrades) {
            return;
        }
        String previous = version;
        upgrades = afterUpgrades;
        version = name.get();
        try {
            if (afterUpgrades > 0 && !version.equals(previous)) {
                model.upgradedTo(version);
            }
        } catch (AssertionError | RuntimeException e) {
            checks.violated("upgrades-succeed", "version " + version + ": " + FailedCall.withUsersLines(e));
        }
    }

    /** Up to {@code index}, a typed machine may be unable to read a request, because it belongs to a later version. */
    public void beforeLastUpgrade(long index) {
        lastBeforeUpgrade = Math.max(lastBeforeUpgrade, index);
    }

    /** A client sends this query. */
    public void asks(Bytes query) {
        queries.add(query);
    }

    public boolean isQuery(Bytes request) {
        return queries.contains(request);
    }

    /** The model gets this time with the commands and the queries at {@code index}. */
    public void batchTime(long index, long clusterNanos) {
        batchTimes.put(index, clusterNanos);
    }

    /** A read that saw everything up to {@code index} answers as the model does. */
    public void read(long index, Bytes query, Bytes answer) {
        compare(
                "read-equals-replay",
                index,
                new ModelledCommands.Answered("", query, answer),
                () -> model.answerAt(
                        CommandPosition.afterBatch(index), query, answer, batchTimes.getOrDefault(index, 0L)));
    }

    /** The model belongs to the user: what it throws is a violation too. */
    private void compare(String invariant, long index, ModelledCommands.Answered call, Supplier<Bytes> replay) {
        Bytes reply = call.reply();
        if (index <= lastBeforeUpgrade && model instanceof TypedModel && reply.equals(TypedModel.UNREADABLE)) {
            return;
        }
        String wrong;
        try {
            Bytes expected = replay.get();
            wrong = expected.equals(reply) ? "" : ", but a replay says " + model.describe(call.request(), expected);
        } catch (AssertionError | RuntimeException e) {
            wrong = ": " + FailedCall.withUsersLines(e);
        }
        String found = wrong;
        checks.require(
                found.isEmpty(),
                invariant,
                () -> history.describe(call) + " at index " + index + found
                        + history.describeUpTo(index, batchTimes.getOrDefault(index, Long.MAX_VALUE)));
    }

    /** An operation begins. Keep the result for {@link #answered}. */
    public long begins() {
        return answered;
    }

    /**
     * Linearizability (Herlihy and Wing 1990), with the committed order as the witness: an operation comes after every
     * operation that was answered before it began.
     *
     * @param order the position of the command, or {@link CommandPosition#afterBatch} for a read
     */
    public void answered(Supplier<String> what, long begun, long order, boolean reads) {
        checks.require(
                order > begun || (reads && order == begun),
                "real-time-order",
                () -> what.get() + " took place at " + CommandPosition.text(order) + ", but an operation at "
                        + CommandPosition.text(begun) + " had been answered before it began");
        answered = Math.max(answered, order);
    }

    /** What a client submits once runs at most once, whatever the client library does to deliver it. */
    public void ran(long command, CommandPosition position) {
        Long before = positions.putIfAbsent(command, position.order());
        checks.require(
                before == null || before == position.order(),
                "submitted-once-runs-once",
                () -> "command " + command + " ran at " + CommandPosition.text(before == null ? 0 : before) + " and at "
                        + position);
        checks.require(
                !refused.contains(command),
                "refused-never-runs",
                () -> "command " + command + " was refused and runs at " + position);
    }

    /** A refused command never runs. */
    public void refused(long command) {
        refused.add(command);
        Long position = positions.get(command);
        checks.require(
                position == null,
                "refused-never-runs",
                () -> "command " + command + " ran at " + position + " and is refused");
    }

    /** A client that asks for little is served soon, however other clients behave. */
    public void served(String what, Outcome outcome, long nanos) {
        checks.require(
                executed(outcome) && nanos <= MAX_WAIT_NANOS,
                "small-client-served",
                () -> what + " -> " + outcome + " after " + nanos / 1_000_000 + " ms, at most "
                        + MAX_WAIT_NANOS / 1_000_000);
    }

    /** Also if the engine has undone it. */
    public static boolean executed(Outcome outcome) {
        return outcome instanceof Outcome.Reply
                || (outcome instanceof Outcome.Refused refused && UNDONE.contains(refused.code()));
    }

    /** The client of this session has died. The session, with all its locks, must end with its lifetime. */
    public void orphaned(Bytes session, long timeToLiveNanos) {
        if (!ended.contains(session)) {
            orphaned.put(session, timeToLiveNanos);
        }
    }

    /** Only a request that is new may renew a session. An OPEN may have been refused before. */
    public void agreed(long clusterNanos, List<Bundle> bundles) {
        agreedNanos = Math.max(agreedNanos, clusterNanos);
        for (Bundle bundle : bundles) {
            boolean opens = bundle.kind() == Bundle.Kind.OPEN && !orphaned.containsKey(bundle.session());
            if (!bundle.kind().asks() && (agreed.add(bundle.digest()) || opens)) {
                renewed.put(bundle.session(), agreedNanos);
            }
        }
    }

    /** A command of {@code session} runs. Sessions of dead clients whose time is over have ended before it. */
    public void executes(Bytes session, long clusterNanos) {
        renewed.merge(session, clusterNanos, Math::max);
        orphaned.forEach((orphan, timeToLive) -> {
            long idle = clusterNanos - renewed.getOrDefault(orphan, clusterNanos);
            checks.require(
                    idle <= timeToLive,
                    "dead-sessions-end",
                    () -> "session " + orphan + " exists " + idle + " ns after its last request; its time to live is "
                            + timeToLive);
        });
    }

    /** {@code node} has ended the session. It must not begin again: its commands could run a second time. */
    public void ended(int node, Bytes session) {
        checks.require(
                endedBy.computeIfAbsent(node, n -> new HashSet<>()).add(session),
                "session-ends-once",
                () -> "session " + session + " ends a second time on node " + node);
        ended.add(session);
        orphaned.remove(session);
    }

    /** Sessions of dead clients that have not ended, with their times to live. */
    public Map<Bytes, Long> orphans() {
        return Collections.unmodifiableMap(orphaned);
    }

    /** How many events of a session its client has not received; 0 when the session has ended. */
    public long undelivered(Bytes session) {
        return ended.contains(session)
                ? 0
                : emitted.getOrDefault(session, List.of()).size() - delivered.getOrDefault(session, 0L);
    }

    /** A client repeats a read until its timeout, so no single node can make it give up earlier. */
    public void readEnded(Outcome outcome, long nanos, long timeoutNanos) {
        boolean answered = outcome instanceof Outcome.Reply
                || (outcome instanceof Outcome.Refused refused && FINAL_FOR_READS.contains(refused.code()));
        checks.require(
                answered || nanos >= timeoutNanos,
                "read-waits-for-answer",
                () -> "a read with a timeout of " + timeoutNanos / 1_000_000 + " ms ends after " + nanos / 1_000_000
                        + " ms with " + outcome);
    }

    /** The state machine starts again at that cluster time, -1 for the beginning. */
    public void opened(int node, long clusterNanos) {
        emittedBy.put(node, new TreeMap<>());
        endedBy.remove(node);
        restored.put(node, clusterNanos);
    }

    /** {@code node} emits an event for {@code session}; every incarnation of every node must emit the same. */
    public void emitted(int node, Bytes session, Bytes event, long clusterNanos) {
        List<Emitted> all = emitted.computeIfAbsent(session, s -> new ArrayList<>());
        TreeMap<Bytes, Integer> counts = emittedBy.computeIfAbsent(node, n -> new TreeMap<>());
        Integer known = counts.get(session);
        int before = known != null ? known : first(all, event, restored.getOrDefault(node, -1L));
        counts.put(session, before + 1);
        if (before == all.size()) {
            all.add(new Emitted(event, clusterNanos));
        }
        Bytes expected = all.get(before).event();
        checks.require(
                expected.equals(event),
                "events-in-order",
                () -> "event " + (before + 1) + " of session " + session + " is " + expected + ", on node " + node + " "
                        + event);
    }

    /**
     * The first event after a snapshot of that time. Batches may share a time: events of exactly that time may come
     * before or after the snapshot, so there the first equal event counts.
     */
    private static int first(List<Emitted> all, Bytes event, long since) {
        int position = 0;
        while (position < all.size()
                && (all.get(position).clusterNanos() < since
                        || (all.get(position).clusterNanos() == since
                                && !all.get(position).event().equals(event)))) {
            position++;
        }
        return position;
    }

    /** A session receives its events as 1, 2, 3 …, each once, in the order in which they were emitted. */
    public void delivered(Bytes session, long number, Bytes event) {
        Long before = delivered.put(session, number);
        List<Emitted> all = emitted.getOrDefault(session, List.of());
        checks.require(
                number == (before == null ? 0 : before) + 1
                        && number <= all.size()
                        && all.get((int) number - 1).event().equals(event),
                "events-in-order",
                () -> "session " + session + " receives event " + number + " = " + event + " after " + before + ", of "
                        + all.size() + " emitted");
    }

    /** Empty unless the workload is typed. */
    public SortedMap<String, SortedMap<String, Long>> replyKinds() {
        return model instanceof TypedModel<?, ?> typed ? typed.kinds().byRequest() : new TreeMap<>();
    }
}
