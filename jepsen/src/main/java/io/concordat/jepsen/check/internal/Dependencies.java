package io.concordat.jepsen.check.internal;

import static io.concordat.jepsen.check.internal.Anomaly.text;

import io.concordat.jepsen.check.internal.Anomaly.Dependency;
import io.concordat.jepsen.check.internal.Anomaly.Relation;
import io.concordat.jepsen.check.internal.Updates.Update;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.internal.MicroOperation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Infers the dependencies between transactions from what they read (Kingsbury and Alvaro, "Elle", 2020), and finds the
 * anomalies that need no search. A subclass knows how a read reveals the order of the versions of a key. Not
 * thread-safe.
 */
public abstract class Dependencies {
    /** Two updaters of one version are an anomaly already. Edges for all of them would take quadratic space. */
    private static final int UPDATERS = 4;

    /**
     * A read with a result.
     *
     * @param own what the transaction has written to the key before the read
     * @param later what it writes to the key afterwards
     */
    record Read(Operation transaction, MicroOperation step, List<Object> own, List<Object> later) {
        Object key() {
            return step.key();
        }

        String shows(@Nullable Object value) {
            return "Transaction A read " + text(value) + " in key " + text(key());
        }
    }

    final Updates updates;

    /** The first example of each kind. */
    public final Map<AnomalyKind, Anomaly> anomalies = new EnumMap<>(AnomalyKind.class);

    /** By key, the writes whose order is still open. */
    public final List<List<WriteChain>> chains = new ArrayList<>();

    private final Map<List<@Nullable Object>, Operation> failedWrites = new HashMap<>();
    private final Set<Integer> observed = new HashSet<>();

    public Dependencies(Updates updates) {
        this.updates = updates;
    }

    /** Checks the reads of one key, and calls {@link #observe} for every value in them. */
    abstract void examine(Object key, List<Read> reads);

    /** Adds the dependencies that the versions of one key cause. */
    abstract void connect(DependencyGraph graph, Object key, List<Read> reads);

    /** Does all the work; call it once. A transaction without an answer is left out unless a read shows it. */
    public final DependencyGraph infer(List<Operation> transactions, List<Operation> failed) {
        for (Operation transaction : failed) {
            MicroOperation.of(transaction).stream()
                    .filter(step -> !step.reads())
                    .forEach(step -> failedWrites.put(Arrays.asList(step.key(), step.value()), transaction));
        }
        Map<Object, List<Read>> reads = new LinkedHashMap<>();
        transactions.forEach(transaction -> collect(transaction, reads));
        reads.forEach(this::examine);
        DependencyGraph graph = new DependencyGraph(
                transactions.stream().filter(this::isCommitted).toList());
        reads.forEach((key, ofKey) -> connect(graph, key, ofKey));
        return graph;
    }

    private static void collect(Operation transaction, Map<Object, List<Read>> reads) {
        List<MicroOperation> steps = MicroOperation.of(transaction);
        Map<Object, List<Object>> writes = new HashMap<>();
        for (MicroOperation step : steps) {
            if (!step.reads()) {
                writes.computeIfAbsent(step.key(), key -> new ArrayList<>()).add(step.known());
            }
        }
        Map<Object, Integer> written = new HashMap<>();
        for (MicroOperation step : steps) {
            List<Read> ofKey = reads.computeIfAbsent(step.key(), key -> new ArrayList<>());
            if (!step.reads()) {
                written.merge(step.key(), 1, Integer::sum);
            } else if (step.value() != null) {
                List<Object> all = writes.getOrDefault(step.key(), List.of());
                int done = written.getOrDefault(step.key(), 0);
                ofKey.add(
                        all.isEmpty()
                                ? new Read(transaction, step, all, all)
                                : new Read(transaction, step, all.subList(0, done), all.subList(done, all.size())));
            }
        }
    }

    final boolean isCommitted(Operation transaction) {
        return transaction.required() || observed.contains(transaction.id());
    }

    final void report(AnomalyKind kind, Object key, String explanation, Operation... involved) {
        anomalies.putIfAbsent(
                kind, new Anomaly(kind.word, kind.breaks, explanation, List.of(involved), List.of(), key));
    }

    final @Nullable Operation failedWriter(Object key, @Nullable Object value) {
        return failedWrites.get(Arrays.asList(key, value));
    }

    /** Notes that the writer of a value has committed. Returns null, and reports it, when there is no such writer. */
    final @Nullable Update observe(Read read, @Nullable Object value) {
        Update update = updates.find(read.key(), value);
        if (update == null) {
            Operation failed = failedWriter(read.key(), value);
            if (failed == null) {
                report(
                        AnomalyKind.G1A,
                        read.key(),
                        read.shows(value) + ", which no successful transaction wrote.",
                        read.transaction);
            } else {
                report(
                        AnomalyKind.G1A,
                        read.key(),
                        read.shows(value) + ", but its writer B failed.",
                        read.transaction,
                        failed);
            }
        } else if (!update.transaction().required()) {
            observed.add(update.transaction().id());
        }
        return update;
    }

    final void reportFuture(Read read, Object value) {
        report(
                AnomalyKind.FUTURE_READ,
                read.key(),
                read.shows(value) + " before it wrote that itself.",
                read.transaction);
    }

    /** A read follows the writer of the newest value that it shows. */
    final void readsFrom(DependencyGraph graph, Read read, @Nullable Object value) {
        Object key = read.key();
        Update update = updates.find(key, value);
        if (update == null || update.transaction().id() == read.transaction.id()) {
            return;
        }
        if (!update.isLast()) {
            report(
                    AnomalyKind.G1B,
                    read.key(),
                    read.shows(value) + ", an intermediate state: B updated the key again before it committed.",
                    read.transaction,
                    update.transaction());
        }
        graph.depend(
                update.transaction(),
                read.transaction,
                new Dependency(
                        Relation.WR,
                        key,
                        false,
                        () -> "the next one read its " + text(value) + " in key " + text(key)));
    }

    /** The transactions that found one version, and those of them that went on to update the key. */
    record Readers(List<Operation> all, List<Operation> updaters) {}

    /** Takes reads of one version that precede their transaction's own writes. Two updaters are a lost update. */
    final Readers readers(List<Read> reads) {
        Readers readers = new Readers(new ArrayList<>(), new ArrayList<>());
        int previous = -1;
        for (Read read : reads) {
            if (read.transaction.id() != previous && (read.later.isEmpty() || readers.updaters.size() < UPDATERS)) {
                readers.all.add(read.transaction);
                if (!read.later.isEmpty()) {
                    readers.updaters.add(read.transaction);
                }
            }
            previous = read.transaction.id();
        }
        if (readers.updaters.size() > 1) {
            MicroOperation step = reads.get(0).step;
            anomalies.computeIfAbsent(
                    AnomalyKind.LOST_UPDATE,
                    kind -> new Anomaly(
                            kind.word,
                            kind.breaks,
                            "A and B both read " + text(step.value()) + " in key " + text(step.key())
                                    + " and then updated it, so neither saw the other's update.",
                            List.of(readers.updaters.get(1), readers.updaters.get(0)),
                            List.of(missed(step.key()), missed(step.key())),
                            null));
        }
        return readers;
    }

    static Dependency missed(Object key) {
        return new Dependency(
                Relation.RW, key, false, () -> "it read key " + text(key) + " before the next one updated it");
    }
}
