package io.concordat.jepsen.check.internal;

import static io.concordat.jepsen.check.internal.Anomaly.text;

import io.concordat.jepsen.check.internal.Anomaly.Dependency;
import io.concordat.jepsen.check.internal.Anomaly.Relation;
import io.concordat.jepsen.check.internal.Updates.Update;
import io.concordat.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lists to which every element is appended once. The longest read of a key shows the order of its appends, and appends
 * that no read shows follow them in any order.
 */
public final class ListDependencies extends Dependencies {
    /** The longest read of a key, and its appends without repeated and unknown elements. */
    private record Longest(List<?> elements, List<Update> appends) {
        boolean beginsWith(List<?> list) {
            return elements.subList(0, list.size()).equals(list);
        }
    }

    private final Map<Object, Longest> longest = new HashMap<>();
    private final boolean snapshots;

    /** With {@code snapshots}, even appends that nobody read need an order, since their writers must not overlap. */
    public ListDependencies(Updates updates, boolean snapshots) {
        super(updates);
        this.snapshots = snapshots;
    }

    @Override
    void examine(Object key, List<Read> reads) {
        if (reads.isEmpty()) {
            return;
        }
        Read fullest = Collections.max(
                reads, Comparator.comparingInt(read -> read.step().elements().size()));
        Longest known = new Longest(fullest.step().elements(), appends(fullest));
        longest.put(key, known);
        Read previous = null;
        for (Read read : reads) {
            List<?> list = read.step().elements();
            if (!known.beginsWith(list)) {
                appends(read);
                int at = Arrays.mismatch(list.toArray(), known.elements.toArray());
                report(
                        AnomalyKind.INCOMPATIBLE_ORDER,
                        read.key(),
                        read.shows(list.get(at)) + " as element number " + (at + 1) + ", but B read "
                                + text(known.elements.get(at)) + " there.",
                        read.transaction(),
                        fullest.transaction());
            }
            for (Object element : read.later()) {
                if (list.contains(element)) {
                    reportFuture(read, element);
                }
            }
            checkWithinTransaction(read, previous);
            previous = read;
        }
    }

    private void checkWithinTransaction(Read read, @Nullable Read previous) {
        List<?> list = read.step().elements();
        int others = list.size() - read.own().size();
        if (others < 0 || !read.own().equals(list.subList(others, list.size()))) {
            report(
                    AnomalyKind.INTERNAL,
                    read.key(),
                    read.shows(read.step().value()) + ", which does not end with its own " + text(read.own()) + ".",
                    read.transaction());
        } else if (previous != null
                && previous.transaction().id() == read.transaction().id()) {
            List<Object> expected = new ArrayList<>(previous.step().elements());
            expected.addAll(read.own().subList(previous.own().size(), read.own().size()));
            if (!expected.equals(list)) {
                report(
                        AnomalyKind.INTERNAL,
                        read.key(),
                        read.shows(read.step().value()) + ", but its earlier steps imply " + text(expected) + ".",
                        read.transaction());
            }
        }
    }

    private List<Update> appends(Read read) {
        List<Update> appends = new ArrayList<>();
        Set<Object> seen = new HashSet<>();
        Operation failed = null;
        for (Object element : read.step().elements()) {
            Update append = observe(read, element);
            if (!seen.add(element)) {
                report(AnomalyKind.DUPLICATE_ELEMENTS, read.key(), read.shows(element) + " twice.", read.transaction());
            } else if (append == null) {
                failed = failedWriter(read.key(), element);
            } else {
                appends.add(append);
                if (append.index() > 0 && !seen.contains(append.siblings().get(append.index() - 1))) {
                    report(
                            AnomalyKind.TORN_APPEND,
                            read.key(),
                            read.shows(element) + ", but the element that B appended before it does not precede it.",
                            read.transaction(),
                            append.transaction());
                }
                if (failed != null) {
                    report(
                            AnomalyKind.DIRTY_UPDATE,
                            read.key(),
                            read.shows(element) + ", which B appended after an element of C, although C failed.",
                            read.transaction(),
                            append.transaction(),
                            failed);
                }
            }
        }
        return appends;
    }

    @Override
    void connect(DependencyGraph graph, Object key, List<Read> reads) {
        Longest known = longest.getOrDefault(key, new Longest(List.of(), List.of()));
        List<Update> appends = known.appends;
        Map<Object, Integer> versionAfter = new HashMap<>();
        appends.forEach(append -> versionAfter.put(append.value(), versionAfter.size() + 1));
        Set<Object> seen = new HashSet<>(versionAfter.keySet());
        Map<Integer, List<Read>> byVersion = new HashMap<>();
        for (Read read : reads) {
            List<?> list = read.step().elements();
            Object last = list.isEmpty() ? null : list.get(list.size() - 1);
            readsFrom(graph, read, last);
            int version = list.isEmpty() ? 0 : versionAfter.getOrDefault(last, -1);
            if (!known.beginsWith(list)) {
                seen.addAll(list);
            } else if (read.own().isEmpty() && version == list.size()) {
                byVersion.computeIfAbsent(version, v -> new ArrayList<>()).add(read);
            }
        }
        List<Operation> unseen = updates.firstUpdates(key).stream()
                .filter(update ->
                        !seen.contains(update.siblings().get(update.siblings().size() - 1)))
                .map(Update::transaction)
                .filter(this::isCommitted)
                .toList();
        for (int i = 0; i < appends.size(); i++) {
            Operation writer = appends.get(i).transaction();
            Object element = appends.get(i).value();
            Dependency overwritten = new Dependency(
                    Relation.WW,
                    key,
                    false,
                    () -> "the next one appended to key " + text(key) + " after its element " + text(element));
            for (Operation next :
                    i + 1 < appends.size() ? List.of(appends.get(i + 1).transaction()) : unseen) {
                graph.depend(writer, next, overwritten);
            }
            Dependency missed = new Dependency(
                    Relation.RW,
                    key,
                    false,
                    () -> "it read key " + text(key) + " before the next one appended " + text(element));
            readers(byVersion.getOrDefault(i, List.of())).all().forEach(reader -> graph.depend(reader, writer, missed));
        }
        DependencyGraph.Sequence later = graph.new Sequence(unseen, Relation.RW);
        readers(byVersion.getOrDefault(appends.size(), List.of()))
                .all()
                .forEach(reader -> later.follow(reader, -1, missed(key)));
        if (snapshots && unseen.size() > 1) {
            chains.add(unseen.stream()
                    .map(o -> new WriteChain(key, o, o, graph.afterReads(o, List.of())))
                    .toList());
        }
    }
}
