package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.check.internal.Anomaly.Relation;
import io.concordat.jepsen.check.internal.Updates.Update;
import io.concordat.jepsen.history.Edn;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.SafeText;
import io.concordat.jepsen.model.internal.MicroOperation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Infers the dependencies between transactions from what they read (Kingsbury and Alvaro, "Elle", 2020). A subclass
 * knows how a read reveals the order of the versions of a key. Not thread-safe.
 */
public abstract class Dependencies {
    final Updates updates;

    private final List<Operation> transactions;
    private final Set<Integer> observed = new HashSet<>();
    /** By key and version, the transactions that found that version there. */
    private final Map<Object, Map<Object, List<Operation>>> readers = new LinkedHashMap<>();

    private List<Operation> order = List.of();

    Dependencies(List<Operation> transactions, Updates updates) {
        this.transactions = transactions;
        this.updates = updates;
    }

    /**
     * Examines a read with a result, and calls {@link #found} if it shows the work of other transactions.
     *
     * @param own what the transaction has written to this key before the read
     */
    abstract Optional<Anomaly> read(Operation transaction, MicroOperation read, List<Object> own);

    /** Adds the dependencies that the versions of one key cause. */
    abstract void connect(DependencyGraph graph, Object key, Map<Object, List<Operation>> readersByVersion);

    /** Anomalies that are reported only if no cycle shows them. */
    Optional<Anomaly> withoutCycle() {
        return Optional.empty();
    }

    /** Does all the work; call it once. */
    public final Optional<Anomaly> findAnomaly() {
        for (Operation transaction : transactions) {
            Map<Object, List<Object>> own = new HashMap<>();
            for (MicroOperation step : MicroOperation.of(transaction)) {
                List<Object> written = own.computeIfAbsent(step.key(), key -> new ArrayList<>());
                if (!step.reads()) {
                    written.add(step.known());
                } else if (step.value() != null) {
                    Optional<Anomaly> anomaly = read(transaction, step, written);
                    if (anomaly.isPresent()) {
                        return anomaly;
                    }
                }
            }
        }
        DependencyGraph graph = new DependencyGraph(committed());
        readers.forEach((key, versions) -> connect(graph, key, versions));
        Optional<Anomaly> anomaly = graph.cycleWithTime().or(this::withoutCycle);
        order = graph.order();
        return anomaly;
    }

    /** After no anomaly was found: an order that respects all known dependencies. */
    public final List<Operation> order() {
        return order;
    }

    /** A transaction without an answer is left out unless a read shows it. No result depends on the others. */
    public final List<Operation> committed() {
        return transactions.stream().filter(this::isCommitted).toList();
    }

    final boolean isCommitted(Operation transaction) {
        return transaction.required() || observed.contains(transaction.id());
    }

    final void found(Operation reader, Object key, Object version) {
        List<Operation> all = readers.computeIfAbsent(key, k -> new LinkedHashMap<>())
                .computeIfAbsent(version, v -> new ArrayList<>());
        if (all.isEmpty() || all.get(all.size() - 1).id() != reader.id()) {
            all.add(reader);
        }
    }

    /** Notes that the writer of a value has committed; an anomaly when it has none. */
    final Optional<Anomaly> observe(Operation reader, Object key, @Nullable Object value) {
        Update update = updates.find(key, value);
        if (update == null) {
            return Optional.of(Anomaly.of(
                    "G1a", reader, reads(key, value) + ", which only a failed transaction or none at all wrote"));
        }
        observed.add(update.transaction().id());
        return Optional.empty();
    }

    /** Whether the newest value that a read got from another transaction can have been visible. */
    final Optional<Anomaly> visible(Operation reader, Object key, @Nullable Object value) {
        Update update = updates.find(key, value);
        if (update != null && update.transaction().id() == reader.id()) {
            return Optional.of(Anomaly.of("internal", reader, reads(key, value) + " before it writes that itself"));
        }
        if (update != null && !update.isLast()) {
            String writer = SafeText.excerpt(update.transaction().describe());
            return Optional.of(
                    Anomaly.of("G1b", reader, reads(key, value) + ", an intermediate state of (" + writer + ")"));
        }
        return Optional.empty();
    }

    /** The readers of one version precede the {@code later} writers that were called after the event {@code since}. */
    final void overwritten(
            DependencyGraph graph, Object key, List<Operation> readers, DependencyGraph.Sequence later, int since) {
        Supplier<String> reason = () -> "it read key " + text(key) + " before the next one updated it";
        // A reader that also updates the key creates the next version. Two of them are a lost update.
        List<Operation> updaters =
                readers.stream().filter(later::contains).limit(2).toList();
        for (Operation updater : updaters) {
            readers.forEach(reader -> graph.depend(reader, updater, Relation.RW, reason));
        }
        (updaters.isEmpty() ? readers : updaters).forEach(reader -> later.follow(reader, since, reason));
    }

    static String reads(Object key, @Nullable Object value) {
        return "it reads " + text(value) + " in key " + text(key);
    }

    static String text(@Nullable Object value) {
        return SafeText.excerpt(Edn.write(value));
    }
}
