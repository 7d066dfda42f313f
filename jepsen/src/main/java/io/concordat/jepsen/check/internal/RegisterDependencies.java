package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.check.internal.Anomaly.Relation;
import io.concordat.jepsen.check.internal.Updates.Update;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.internal.MicroOperation;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Registers to which every value is written once. A read does not show the order of earlier writes, so the dependencies
 * are incomplete: a cycle refutes the history, but without one an order must still be searched.
 */
public final class RegisterDependencies extends Dependencies {
    private final Object unwritten;

    private RegisterDependencies(List<Operation> transactions, Updates updates, Object unwritten) {
        super(transactions, updates);
        this.unwritten = unwritten;
    }

    /** Empty when a value is written to a key twice, or is the one that every key begins with. */
    public static Optional<Dependencies> of(List<Operation> transactions, Object unwritten) {
        return Updates.of(transactions)
                .filter(updates -> !updates.anyIs(unwritten))
                .map(updates -> new RegisterDependencies(transactions, updates, unwritten));
    }

    @Override
    Optional<Anomaly> read(Operation transaction, MicroOperation read, List<Object> own) {
        Object key = read.key();
        Object value = read.known();
        if (!own.isEmpty()) {
            Object written = own.get(own.size() - 1);
            return written.equals(value)
                    ? Optional.empty()
                    : Optional.of(Anomaly.of(
                            "internal", transaction, reads(key, value) + " after it wrote " + text(written)));
        }
        found(transaction, key, value);
        return value.equals(unwritten)
                ? Optional.empty()
                : observe(transaction, key, value).or(() -> visible(transaction, key, value));
    }

    @Override
    void connect(DependencyGraph graph, Object key, Map<Object, List<Operation>> readersByVersion) {
        List<Operation> writers = updates.firstUpdates(key).stream()
                .map(Update::transaction)
                .filter(this::isCommitted)
                .toList();
        DependencyGraph.Sequence later = graph.new Sequence(writers, Relation.RW);
        readersByVersion.forEach((value, readers) -> {
            Update write = updates.find(key, value);
            if (write != null) {
                readers.forEach(reader -> graph.depend(
                        write.transaction(),
                        reader,
                        Relation.WR,
                        () -> "the next one read its value " + text(value) + " in key " + text(key)));
            }
            // A write that was called after this one had returned creates a later version.
            overwritten(
                    graph,
                    key,
                    readers,
                    later,
                    write == null ? -1 : write.transaction().returned());
        });
    }
}
