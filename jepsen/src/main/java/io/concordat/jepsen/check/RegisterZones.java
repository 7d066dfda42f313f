package io.concordat.jepsen.check;

import io.concordat.jepsen.check.SearchAlgorithm.Decider;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.internal.RegisterModels.Register;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Registers to which every value is written once (Gibbons and Korach 1997): each value with its reads has a zone of
 * time. A value certainly held from the first return in its zone to the last call after it. Such zones must not
 * overlap, nor contain the zone of another value.
 */
final class RegisterZones implements Decider {
    @Override
    public String name() {
        return "register-zones";
    }

    @Override
    public <S> Optional<Verdict> decide(Problem<S> problem, SearchBudget budget) {
        if (!(problem.model() instanceof Register)) {
            return Optional.empty();
        }
        Map<Object, Zone> zones = new LinkedHashMap<>();
        zones.put(problem.initial(), new Zone(null));
        for (Operation o : problem.operations()) {
            Object value = o.argument();
            if (o.f().equals("write") && value != null && (o.required() || !o.completed())) {
                if (zones.putIfAbsent(value, new Zone(o)) != null) {
                    return Optional.empty();
                }
            } else if (!o.f().equals("read")) {
                return Optional.empty();
            }
        }
        for (Operation o : problem.operations()) {
            if (o.f().equals("read") && o.result() != null) {
                Zone zone = zones.get(o.result());
                if (zone == null || (zone.write != null && zone.write.called() > o.returned())) {
                    return Optional.of(new Verdict.Invalid(o, "the value was not written before", name()));
                }
                zone.read(o);
            }
        }
        // An indeterminate write that was never read need not have happened.
        Verdict verdict = ordered(zones.values().stream()
                .filter(zone -> !zone.reads.isEmpty() || (zone.write != null && zone.write.required()))
                .sorted(Comparator.comparingInt(Zone::from))
                .toList());
        return Optional.of(verdict instanceof Verdict.Valid valid ? withReadsOfAnyValue(valid, problem) : verdict);
    }

    /** A read without a result fits anywhere. It goes before the first operation that was called after its return. */
    private Verdict withReadsOfAnyValue(Verdict.Valid valid, Problem<?> problem) {
        List<Operation> reads = problem.operations().stream()
                .filter(o -> o.f().equals("read") && o.result() == null)
                .sorted(Comparator.comparingInt(Operation::returned))
                .toList();
        List<Operation> order = new ArrayList<>();
        int next = 0;
        for (Operation o : valid.order()) {
            while (next < reads.size() && reads.get(next).returned() < o.called()) {
                order.add(reads.get(next++));
            }
            order.add(o);
        }
        order.addAll(reads.subList(next, reads.size()));
        return new Verdict.Valid(order, name());
    }

    private Verdict ordered(List<Zone> zones) {
        List<Zone> certain = zones.stream().filter(Zone::certain).toList();
        for (int i = 1; i < certain.size(); i++) {
            if (certain.get(i).from() < certain.get(i - 1).to()) {
                return refuted(certain.get(i - 1), certain.get(i));
            }
        }
        record OrderedZone(Zone zone, int at) {}
        List<OrderedZone> ordered = new ArrayList<>();
        int next = 0;
        for (Zone zone : zones) {
            while (next < certain.size() && certain.get(next).from() <= zone.from()) {
                next++;
            }
            int at = zone.from();
            Zone around = zone.certain() || next == 0 ? null : certain.get(next - 1);
            if (around != null && around.to() > at) {
                if (around.to() > zone.to()) {
                    return refuted(around, zone);
                }
                at = around.to();
            }
            ordered.add(new OrderedZone(zone, at));
        }
        ordered.sort(Comparator.comparingInt(OrderedZone::at));
        return new Verdict.Valid(
                ordered.stream().flatMap(p -> p.zone.operations()).toList(), name());
    }

    private Verdict refuted(Zone one, Zone other) {
        Operation last = Stream.concat(one.operations(), other.operations())
                .filter(Operation::required)
                .max(Comparator.comparingInt(Operation::returned))
                .orElseThrow();
        return new Verdict.Invalid(last, "the register held two values at the same time", name());
    }

    /** A value with its write (null for the initial one) and its reads. */
    private static final class Zone {
        private final @Nullable Operation write;
        private final List<Operation> reads = new ArrayList<>();
        private int firstReturn;
        private int lastCall;

        Zone(@Nullable Operation write) {
            this.write = write;
            firstReturn = write == null ? -1 : write.returned();
            lastCall = write == null ? -1 : write.called();
        }

        void read(Operation read) {
            reads.add(read);
            firstReturn = Math.min(firstReturn, read.returned());
            lastCall = Math.max(lastCall, read.called());
        }

        /** Whether the register certainly held the value from {@link #from} to {@link #to}, not only at some moment. */
        boolean certain() {
            return firstReturn < lastCall;
        }

        int from() {
            return Math.min(firstReturn, lastCall);
        }

        int to() {
            return Math.max(firstReturn, lastCall);
        }

        /** The write, and the reads in the order of their calls. */
        Stream<Operation> operations() {
            return Stream.concat(Stream.ofNullable(write), reads.stream());
        }
    }
}
