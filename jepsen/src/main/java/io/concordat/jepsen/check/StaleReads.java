package io.concordat.jepsen.check;

import static io.concordat.jepsen.check.internal.Anomaly.text;

import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.internal.CollectionModels.ElementSet;
import io.concordat.jepsen.model.internal.RegisterModels.Register;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Explains the usual violations of registers and sets by the update that a read missed, without any search. */
final class StaleReads {
    private final Object initial;
    private final List<Operation> failed;

    /** By value: of the writers that were called so far, the one that returns last. */
    private final Map<Object, Operation> writers = new HashMap<>();

    /** By position: of the writes, and of the reads, that had returned by then, the one that was called last. */
    private final TreeMap<Integer, Operation> writes = new TreeMap<>();

    private final TreeMap<Integer, Operation> reads = new TreeMap<>();

    private StaleReads(Object initial, List<Operation> failed) {
        this.initial = initial;
        this.failed = failed;
    }

    /** Empty for other models, and when the violation has no such simple cause. */
    public static Optional<Anomaly> find(Problem<?> problem, Operation culprit, List<Operation> failed) {
        if (problem.model() instanceof Register) {
            return new StaleReads(problem.initial(), failed).inRegister(problem.operations());
        }
        return problem.model() instanceof ElementSet set
                        && culprit.f().equals("read")
                        && culprit.result() instanceof Collection<?> shown
                ? inSet(set, problem.operations(), culprit, new LinkedHashSet<>(shown))
                : Optional.empty();
    }

    private Optional<Anomaly> inRegister(List<Operation> operations) {
        int called = 0;
        for (Operation o : operations.stream()
                .filter(Operation::required)
                .sorted(Comparator.comparingInt(Operation::returned))
                .toList()) {
            for (; called < operations.size() && operations.get(called).called() < o.returned(); called++) {
                Object value = written(operations.get(called));
                if (value != null) {
                    writers.merge(value, operations.get(called), (a, b) -> a.returned() > b.returned() ? a : b);
                }
            }
            Object found = o.f().equals("read") ? o.result() : partOfCas(o, 0);
            Optional<Anomaly> anomaly = found == null ? Optional.empty() : check(o, found);
            if (anomaly.isPresent()) {
                return anomaly;
            }
            TreeMap<Integer, Operation> latest = written(o) == null ? reads : writes;
            if (valueAfter(o) != null
                    && (latest.isEmpty() || latest.lastEntry().getValue().called() < o.called())) {
                latest.put(o.returned(), o);
            }
        }
        return Optional.empty();
    }

    private Optional<Anomaly> check(Operation read, Object value) {
        String found = (read.f().equals("read") ? "Operation A read " : "Operation A found ") + text(value);
        Operation writer = writers.get(value);
        if (writer == null && !value.equals(initial)) {
            return Optional.of(failed.stream()
                    .filter(o -> o.called() < read.returned() && value.equals(written(o)))
                    .reduce((earlier, later) -> later)
                    .map(o -> Anomaly.of(
                            found + ", but until then only failed operations, such as B, had written it.", read, o))
                    .orElseGet(() -> Anomaly.of(
                            found + ", which no operation had written by then. The initial value is " + text(initial)
                                    + ".",
                            read)));
        }
        return Stream.of(writes, reads)
                .flatMap(latest -> Stream.ofNullable(latest.lowerEntry(read.called())))
                .map(Map.Entry::getValue)
                .filter(newer ->
                        !value.equals(valueAfter(newer)) && (writer == null || writer.returned() < newer.called()))
                .findFirst()
                .map(newer -> {
                    String stale = found + ", but B had " + (written(newer) == null ? "read " : "written ")
                            + text(valueAfter(newer)) + " before A was called. ";
                    return writer == null
                            ? Anomaly.of(stale + "No operation restored the initial value.", read, newer)
                            : Anomaly.of(
                                    stale + "The last write of " + text(value)
                                            + ", C, had returned before B was called.",
                                    read,
                                    newer,
                                    writer);
                });
    }

    /** A cas that leaves the value as it is only reads. As a writer it would explain the value that it has found. */
    private static @Nullable Object written(Operation o) {
        Object after = valueAfter(o);
        return o.f().equals("read") || Objects.equals(after, partOfCas(o, 0)) ? null : after;
    }

    private static @Nullable Object valueAfter(Operation o) {
        if (o.f().equals("read")) {
            return o.result();
        }
        return o.f().equals("write")
                ? Objects.requireNonNullElse(o.argument() == null ? o.result() : o.argument(), HistoryBuilder.ABSENT)
                : partOfCas(o, 1);
    }

    private static @Nullable Object partOfCas(Operation o, int index) {
        return o.f().equals("cas")
                        && !Register.DIFFERENT.equals(o.result())
                        && o.argument() instanceof List<?> change
                        && change.size() > 1
                ? Objects.requireNonNullElse(change.get(index), HistoryBuilder.ABSENT)
                : null;
    }

    private static Optional<Anomaly> inSet(ElementSet set, List<Operation> operations, Operation read, Set<?> shown) {
        List<Operation> updates = operations.stream()
                .filter(o -> !set.readOnly(o) && o.called() < read.returned())
                .toList();
        Map<@Nullable Object, Integer> removedUntil = new HashMap<>();
        Set<@Nullable Object> added = new HashSet<>(set.initial());
        for (Operation o : updates) {
            if (o.f().equals("remove")) {
                removedUntil.merge(o.argument(), o.returned(), Math::max);
            } else {
                added.add(o.argument());
            }
        }
        return updates.stream()
                .filter(o -> o.returned() < read.called()
                        && !shown.contains(o.argument())
                        && removedUntil.getOrDefault(o.argument(), -1) < o.called())
                .map(o -> Anomaly.of(
                        "A lacks " + text(o.argument())
                                + ", which B had added before A was called. Nothing removed it.",
                        read,
                        o))
                .findFirst()
                .or(() -> shown.stream()
                        .filter(element -> !added.contains(element))
                        .map(element -> Anomaly.of(
                                "A shows " + text(element) + ", which no successful operation had added.", read))
                        .findFirst());
    }
}
