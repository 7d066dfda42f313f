package io.concordat.simulation.internal.invariants;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.protocol.ClusterTime;
import io.concordat.simulation.Workload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What must hold whenever a replica executes a batch, a command or a timer. */
public final class ExecutionInvariants {
    /** Simulated clocks are slewed by up to 1/12, and replicas allow for 1/128. */
    private static final double PACE = 1.092;

    private static final int MAX_REPEATS = 25;

    private final Checks checks;
    private final LongSupplier now;
    private final Workload.Model model;
    private final TreeMap<Integer, Long> applied = new TreeMap<>();
    private final TreeMap<Integer, Long> clusterTimes = new TreeMap<>();
    // These tables are only looked up, or searched for maxima: the order of a hash table cannot influence a run.
    private final Map<Long, Long> storedAt = new HashMap<>();
    private final Map<Long, Boolean> ofCorrectPrimary = new HashMap<>();
    private final TreeMap<Integer, Map<Bytes, Long>> lastNumbers = new TreeMap<>();
    private final Map<Bytes, Map<Long, Long>> numberIndexes = new HashMap<>();
    private final Map<Bytes, Repeats> proposals = new HashMap<>();
    private final Map<Long, Long> predecessors = new HashMap<>();
    private final Set<Map.Entry<Bytes, Long>> undone = new HashSet<>();
    private long pausedUntil;
    private long newestExecuted;
    private double leastAhead = Double.POSITIVE_INFINITY;
    private final Map<Long, List<Executed>> results = new HashMap<>();

    private record Executed(Bytes command, long clusterNanos, Bytes result, int node) {}

    public ExecutionInvariants(Checks checks, LongSupplier now, Workload.Model model) {
        this.model = model;
        this.checks = checks;
        this.now = now;
    }

    /** An incarnation continues after {@code snapshotIndex}, 0 without a snapshot. */
    public void startedFrom(int node, long snapshotIndex) {
        applied.put(node, snapshotIndex);
    }

    /** Every incarnation executes each entry once and in order. */
    public void executes(int node, long index) {
        long before = applied(node);
        checks.require(
                index == before + 1,
                "applied-in-order",
                () -> "node " + node + " executes " + index + " after " + before);
        applied.put(node, index);
    }

    /** {@code onDisk}: the hash of the entry at {@code index} that the node has synced. */
    public void durable(int node, long index, Hash hash, @Nullable Hash onDisk) {
        checks.require(
                hash.equals(onDisk),
                "applied-is-durable",
                () -> "node " + node + " executes entry " + index + " as " + hash + ", its disk holds " + onDisk);
    }

    public long applied(int node) {
        return applied.getOrDefault(node, 0L);
    }

    /** Frames and the heap are only large enough for batches within the limit, whichever leader cuts them. */
    public void fits(Batch batch, int maxSize) {
        checks.require(
                batch.size() <= maxSize,
                "batch-within-limit",
                () -> "batch " + batch.index() + " has " + batch.size() + " bytes, at most " + maxSize);
    }

    /** Validity: a client of the epoch has signed everything that is executed. */
    public void signed(int node, long index, Bundle bundle, ClientKeys clients) {
        checks.require(
                bundle.payloadIntact()
                        && clients.keys().contains(bundle.clientKey())
                        && clients.verifier().verify(bundle.clientKey(), bundle.signedBytes(), bundle.signature()),
                "signed-by-client",
                () -> "node " + node + " executes " + bundle.kind() + " " + bundle.firstNumber() + " of session "
                        + bundle.session() + " at " + index + ", which no client has signed");
    }

    /**
     * A correct primary has proposed this bundle. Clients and other replicas may send an executed one again, which
     * costs a slot each time, so it must be ignored for a while.
     */
    public void proposed(long index, Bundle bundle) {
        // A new view must propose again what a Byzantine primary has put together.
        if (index <= newestExecuted || !ofCorrectPrimary.getOrDefault(index, false)) {
            return;
        }
        Repeats repeats = proposals.computeIfAbsent(bundle.digest().bytes(), b -> new Repeats());
        long second = now.getAsLong() / 1_000_000_000;
        repeats.count = second == repeats.second ? repeats.count + 1 : 1;
        repeats.second = second;
        checks.require(
                repeats.count <= MAX_REPEATS,
                "no-endless-repeats",
                () -> bundle + " was agreed on " + repeats.count + " times within a second, at last at " + index);
    }

    /** How often one bundle was agreed on within a second. */
    private static final class Repeats {
        private long second;
        private int count;
    }

    /** A correct replica has accepted a batch for {@code index}; {@code correctPrimary}: of whom it is. */
    public void stored(long index, boolean correctPrimary) {
        if (index > newestExecuted) {
            storedAt.putIfAbsent(index, now.getAsLong());
            ofCorrectPrimary.putIfAbsent(index, correctPrimary);
        }
    }

    /**
     * Between any two batches cluster time runs ahead of real time by at most one surplus, whatever the leader does.
     * Lock clients rely on it. The time of a batch is the moment at which the first correct replica has stored it.
     */
    public void paced(long index, long clusterNanos) {
        Long since = storedAt.remove(index);
        if (index <= newestExecuted || since == null) {
            return;
        }
        newestExecuted = index;
        if (clusterNanos == 0) {
            return; // The batch fills a gap after a view change and has no time.
        }
        double ahead = clusterNanos - now.getAsLong() * PACE - leastAhead;
        checks.require(
                !(ahead > ClusterTime.SURPLUS_NANOS),
                "cluster-time-pace",
                () -> "at batch " + index + " cluster time has run ahead of an earlier one by " + (long) ahead + " ns");
        leastAhead = Math.min(leastAhead, clusterNanos - since * PACE);
    }

    /** No node has run from {@code nanos} until now, so cluster time must not include that time. */
    public void pausedSince(long nanos) {
        leastAhead -= Math.max(0, now.getAsLong() - Math.max(nanos, pausedUntil));
        pausedUntil = now.getAsLong();
    }

    /**
     * The state machine starts again, from a snapshot or from nothing: it continues after {@code index}, 0 for the
     * beginning.
     */
    public void opened(int node, long index) {
        clusterTimes.put(node, 0L);
        Map<Bytes, Long> last = new HashMap<>();
        numberIndexes.forEach((session, indexes) -> indexes.forEach((number, position) -> {
            if (position <= index) {
                last.merge(session, number, Math::max);
            }
        }));
        lastNumbers.put(node, last);
    }

    /**
     * Every state has seen the same command before this one, however it came to the replica: by the protocol, as a
     * learner, or in a snapshot.
     *
     * @param previous the {@link CommandPosition#order} of the last command in the state
     */
    public void follows(int node, long previous, CommandPosition position) {
        long known = predecessors.computeIfAbsent(position.order(), order -> previous);
        checks.require(
                known == previous && previous < position.order(),
                "applied-in-order",
                () -> "node " + node + " executes " + position + " after " + CommandPosition.text(previous)
                        + ", the first replica did so after " + CommandPosition.text(known));
    }

    /** Entries after {@code index} are void: the next epoch stores others there. */
    public void epochEnded(long index) {
        storedAt.keySet().removeIf(stored -> stored > index);
        ofCorrectPrimary.keySet().removeIf(stored -> stored > index);
    }

    /** Cluster time never goes back in the order of execution. */
    public void clusterTime(int node, long clusterNanos) {
        long before = clusterTimes.getOrDefault(node, 0L);
        checks.require(
                clusterNanos >= before,
                "cluster-time-monotone",
                () -> "node " + node + " is at " + clusterNanos + " after " + before);
        clusterTimes.put(node, clusterNanos);
    }

    /** The latest cluster time at which a replica has called its state machine. */
    public long clusterTime() {
        return clusterTimes.values().stream().max(Long::compare).orElse(0L);
    }

    /** Under one correct leader and without faults, cluster time stays at most one surplus behind real time. */
    public void advanced(long clusterNanos, long realNanos) {
        checks.require(
                clusterNanos >= realNanos / PACE - ClusterTime.SURPLUS_NANOS,
                "cluster-time-advances",
                () -> "cluster time has advanced by " + clusterNanos + " ns in " + realNanos + " ns");
    }

    /** Timers never fire before their deadline. */
    public void expires(int node, long clusterNanos, long deadline) {
        checks.require(
                deadline <= clusterNanos,
                "timers-not-early",
                () -> "node " + node + " expires at " + clusterNanos + " a timer of " + deadline);
    }

    /** Every incarnation executes the commands of a session as 1, 2, 3 …, and all replicas do so at the same index. */
    public void sessionCommand(int node, Bytes session, long number, long index) {
        Long before = lastNumbers.computeIfAbsent(node, n -> new HashMap<>()).put(session, number);
        long expected = (before == null ? 0 : before) + 1;
        // A restored state shows no trace of the undone commands at its end.
        while (expected < number && undone.contains(Map.entry(session, expected))) {
            expected++;
        }
        checks.require(
                number == expected,
                "exactly-once",
                () -> "node " + node + " runs number " + number + " of session " + session + " after " + before);
        Long position =
                numberIndexes.computeIfAbsent(session, s -> new HashMap<>()).putIfAbsent(number, index);
        checks.require(
                position == null || position == index,
                "exactly-once",
                () -> "number " + number + " of session " + session + " ran at index " + position + ", on node " + node
                        + " at " + index);
    }

    /** This command has used its number, but the engine may have taken back its writes, or not have tried it. */
    public void undone(Bytes session, long number) {
        undone.add(Map.entry(session, number));
    }

    /** All replicas find the same command and cluster time at a position and compute the same result. */
    public void result(int node, CommandPosition position, Bytes command, long clusterNanos, Bytes result) {
        List<Executed> here = results.computeIfAbsent(position.index(), index -> new ArrayList<>(1));
        Executed executed = new Executed(command, clusterNanos, result, node);
        if (position.offset() == here.size()) {
            here.add(executed);
        }
        Executed known = position.offset() < here.size() ? here.get(position.offset()) : null;
        checks.require(
                known != null
                        && known.clusterNanos == clusterNanos
                        && known.command.equals(command)
                        && known.result.equals(result),
                "equal-execution",
                () -> "command " + position.offset() + " of entry " + position.index() + ": " + describe(known)
                        + ", but "
                        + (known != null && known.node == node ? "after a restart " : "") + describe(executed)
                        + ". Is the state machine deterministic, and is all its state in KeyedState?");
    }

    private String describe(@Nullable Executed one) {
        return one == null
                ? "no node executed it before"
                : "node " + one.node + " executed " + model.describe(one.command, one.result) + " at cluster time "
                        + one.clusterNanos;
    }

    /** The result of the command at a position; null when no replica has executed it. */
    public @Nullable Bytes resultAt(CommandPosition position) {
        List<Executed> here = results.getOrDefault(position.index(), List.of());
        return position.offset() >= 0 && position.offset() < here.size() ? here.get(position.offset()).result : null;
    }

    /** Where a command is in the committed order: the index of its batch and its position there, from 0. */
    public record CommandPosition(long index, int offset) {
        private static final int POSITION_BITS = 20;

        /** The position as one number that grows with the committed order. */
        public long order() {
            return (index << POSITION_BITS) + offset;
        }

        public static long indexOf(long order) {
            return order >>> POSITION_BITS;
        }

        /** A read comes after all commands of the batch that it saw. */
        public static long afterBatch(long index) {
            return ((index + 1) << POSITION_BITS) - 1;
        }

        static String text(long order) {
            return (order >>> POSITION_BITS) + "/" + (order & ((1L << POSITION_BITS) - 1));
        }

        @Override
        public String toString() {
            return index + "/" + offset;
        }
    }
}
