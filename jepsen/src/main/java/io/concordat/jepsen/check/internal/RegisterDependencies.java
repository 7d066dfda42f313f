package io.concordat.jepsen.check.internal;

import static io.concordat.jepsen.check.internal.Anomaly.text;

import io.concordat.jepsen.check.internal.Anomaly.Dependency;
import io.concordat.jepsen.check.internal.Anomaly.Relation;
import io.concordat.jepsen.check.internal.Updates.Update;
import io.concordat.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Registers to which every value is written once. A read does not show the order of earlier writes, so the dependencies
 * are incomplete: a cycle refutes the history, but without one an order must still be searched.
 */
public final class RegisterDependencies extends Dependencies {
    private static final Readers NOBODY = new Readers(List.of(), List.of());

    private final Object unwritten;

    public RegisterDependencies(Updates updates, Object unwritten) {
        super(updates);
        this.unwritten = unwritten;
    }

    @Override
    void examine(Object key, List<Read> reads) {
        Read previous = null;
        for (Read read : reads) {
            Object value = read.step().known();
            if (!value.equals(unwritten)) {
                observe(read, value);
            }
            if (read.later().contains(value)) {
                reportFuture(read, value);
            }
            boolean again = previous != null
                    && previous.transaction().id() == read.transaction().id();
            Object expected = read.own().isEmpty()
                    ? (again ? Objects.requireNonNull(previous) : read).step().known()
                    : read.own().get(read.own().size() - 1);
            if (!expected.equals(value)) {
                report(
                        AnomalyKind.INTERNAL,
                        read.key(),
                        read.shows(value) + " after it had " + (read.own().isEmpty() ? "read " : "written ")
                                + text(expected) + ".",
                        read.transaction());
            }
            previous = read;
        }
    }

    @Override
    void connect(DependencyGraph graph, Object key, List<Read> reads) {
        List<Operation> writers = updates.firstUpdates(key).stream()
                .map(Update::transaction)
                .filter(this::isCommitted)
                .toList();
        DependencyGraph.Sequence later = graph.new Sequence(writers, Relation.RW);
        Map<Object, List<Read>> byValue = new LinkedHashMap<>();
        for (Read read : reads) {
            readsFrom(graph, read, read.step().known());
            if (read.own().isEmpty()) {
                byValue.computeIfAbsent(read.step().known(), value -> new ArrayList<>())
                        .add(read);
            }
        }
        Map<Integer, Readers> byWriter = new HashMap<>();
        byValue.forEach((value, ofValue) -> {
            Readers readers = readers(ofValue);
            Update write = updates.find(key, value);
            if (value.equals(unwritten)) {
                readers.all().forEach(reader -> later.follow(reader, -1, missed(key)));
            } else if (write != null) {
                byWriter.put(write.transaction().id(), readers);
                Dependency stale = new Dependency(
                        Relation.RW,
                        key,
                        true,
                        () -> "it read " + text(value) + " in key " + text(key)
                                + ", and the next one wrote that key after the write of " + text(value)
                                + " had returned");
                for (Operation reader : readers.all()) {
                    readers.updaters().forEach(updater -> graph.depend(reader, updater, missed(key)));
                    later.follow(reader, write.transaction().returned(), stale);
                }
            }
        });
        chains.add(chains(graph, key, writers, byWriter));
    }

    private static List<WriteChain> chains(
            DependencyGraph graph, Object key, List<Operation> writers, Map<Integer, Readers> byWriter) {
        Set<Integer> successors = new HashSet<>();
        byWriter.values().forEach(readers -> readers.updaters().forEach(updater -> successors.add(updater.id())));
        List<WriteChain> found = new ArrayList<>();
        for (Operation first :
                writers.stream().filter(o -> !successors.contains(o.id())).toList()) {
            Operation last = first;
            Readers readers = byWriter.getOrDefault(last.id(), NOBODY);
            while (!readers.updaters().isEmpty()
                    && successors.remove(readers.updaters().get(0).id())) {
                last = readers.updaters().get(0);
                readers = byWriter.getOrDefault(last.id(), NOBODY);
            }
            found.add(new WriteChain(key, first, last, graph.afterReads(last, readers.all())));
        }
        return found;
    }
}
