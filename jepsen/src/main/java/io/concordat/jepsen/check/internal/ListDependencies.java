package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.check.internal.Anomaly.Relation;
import io.concordat.jepsen.check.internal.Updates.Update;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.internal.MicroOperation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Lists to which every element is appended once. The longest read of a key shows the order of its appends, and appends
 * that no read shows follow them in any order. So the dependencies are complete: without an anomaly, every order that
 * respects them explains the history. A version is the length of a list.
 */
public final class ListDependencies extends Dependencies {
    /** The longest read of a key so far. */
    private static final class Longest {
        final List<Update> appends = new ArrayList<>();
        final Set<Object> distinct = new HashSet<>();
        List<?> elements = List.of();
        Operation reader;

        Longest(Operation reader) {
            this.reader = reader;
        }
    }

    private final Map<Object, Longest> longest = new LinkedHashMap<>();

    private ListDependencies(List<Operation> transactions, Updates updates) {
        super(transactions, updates);
    }

    /** Empty when an element is appended to a key twice. */
    public static Optional<Dependencies> of(List<Operation> transactions) {
        return Updates.of(transactions).map(updates -> new ListDependencies(transactions, updates));
    }

    @Override
    Optional<Anomaly> read(Operation transaction, MicroOperation read, List<Object> own) {
        Object key = read.key();
        List<?> list = read.elements();
        int version = list.size() - own.size();
        if (version < 0 || !own.equals(list.subList(version, list.size()))) {
            return Optional.of(Anomaly.of(
                    "internal", transaction, reads(key, list) + ", which does not end with its own " + text(own)));
        }
        found(transaction, key, version);
        return extend(transaction, key, list)
                .or(() -> version == 0 ? Optional.empty() : visible(transaction, key, list.get(version - 1)));
    }

    private Optional<Anomaly> extend(Operation reader, Object key, List<?> list) {
        Longest known = longest.computeIfAbsent(key, k -> new Longest(reader));
        int common = Math.min(list.size(), known.elements.size());
        if (!list.subList(0, common).equals(known.elements.subList(0, common))) {
            return Optional.of(Anomaly.of(
                    "incompatible-order",
                    reader,
                    reads(key, list) + ", but process " + known.reader.process() + " read " + text(known.elements)
                            + ", and neither list begins with the other"));
        }
        for (Object element : list.subList(common, list.size())) {
            Optional<Anomaly> unwritten = observe(reader, key, element);
            if (unwritten.isPresent()) {
                return unwritten;
            }
            if (!known.distinct.add(element)) {
                return Optional.of(Anomaly.of("duplicate-elements", reader, reads(key, element) + " twice"));
            }
            known.appends.add(Objects.requireNonNull(updates.find(key, element)));
            known.elements = list;
            known.reader = reader;
        }
        return Optional.empty();
    }

    @Override
    void connect(DependencyGraph graph, Object key, Map<Object, List<Operation>> readersByVersion) {
        Longest known = Objects.requireNonNull(longest.get(key));
        List<Operation> unseen = updates.firstUpdates(key).stream()
                .filter(update -> update.siblings().stream().noneMatch(known.distinct::contains))
                .map(Update::transaction)
                .filter(this::isCommitted)
                .toList();
        int length = known.appends.size();
        for (int i = 0; i < length; i++) {
            Operation writer = known.appends.get(i).transaction();
            Object element = known.elements.get(i);
            for (Operation next :
                    i + 1 < length ? List.of(known.appends.get(i + 1).transaction()) : unseen) {
                graph.depend(
                        writer,
                        next,
                        Relation.WW,
                        () -> "the next one appended to key " + text(key) + " after its element " + text(element));
            }
            for (Operation reader : readersByVersion.getOrDefault(i, List.of())) {
                graph.depend(
                        reader,
                        writer,
                        Relation.RW,
                        () -> "it read key " + text(key) + " before the next one appended " + text(element));
            }
            for (Operation reader : readersByVersion.getOrDefault(i + 1, List.of())) {
                graph.depend(
                        writer,
                        reader,
                        Relation.WR,
                        () -> "the next one read its element " + text(element) + " in key " + text(key));
            }
        }
        List<Operation> readersOfAll = readersByVersion.getOrDefault(length, List.of());
        overwritten(graph, key, readersOfAll, graph.new Sequence(unseen, Relation.RW), -1);
    }

    /** The appends of one transaction must stand together, in their order. */
    @Override
    Optional<Anomaly> withoutCycle() {
        for (Map.Entry<Object, Longest> entry : longest.entrySet()) {
            Longest known = entry.getValue();
            Update previous = null;
            for (Update append : known.appends) {
                boolean fits = (previous == null || previous.isLast())
                        ? append.index() == 0
                        : append.transaction().id() == previous.transaction().id()
                                && append.index() == previous.index() + 1;
                if (!fits) {
                    return Optional.of(Anomaly.of(
                            "torn-append",
                            known.reader,
                            reads(entry.getKey(), known.elements)
                                    + ", in which the appends of one transaction are incomplete or out of order"));
                }
                previous = append;
            }
        }
        return Optional.empty();
    }
}
