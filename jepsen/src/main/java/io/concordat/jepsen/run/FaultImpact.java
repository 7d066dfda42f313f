package io.concordat.jepsen.run;

import io.concordat.jepsen.history.HistoryEvent;
import io.concordat.jepsen.nemesis.FaultScheduler.FaultSpan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The operations that faults affected: those in flight during a fault or shortly after it that failed, got no answer,
 * or took much longer than without faults. A fault that affected nothing has tested nothing.
 */
public final class FaultImpact {
    /** The effect lasts a little longer than the fault: leaders are elected, connections made again. */
    private static final long AFTERMATH_NANOS = TimeUnit.SECONDS.toNanos(2);

    private FaultImpact() {}

    /**
     * The effect of all faults of one kind.
     *
     * @param fired how often it struck
     * @param failed operations that failed or had no answer
     * @param slow operations that were answered late, unless chance explains them
     * @param signs how often the faults showed outside the clients' results; counts only faults during which operations
     *     were in flight
     * @param answered operations that began and were answered during a fault
     * @param silent faults with a quorum during which no operation was answered
     */
    public record Count(int fired, int failed, int slow, int signs, int answered, int silent) {
        public int hurt() {
            return failed + slow;
        }

        /** Why the run proves nothing about this fault, which the user has asked for. */
        Optional<String> whyUndecided(String name) {
            if (fired == 0) {
                return Optional.of(
                        "'" + name + "' never struck: the run was too short, or never in a state that permits it");
            }
            return answered > 0 || silent == 0
                    ? Optional.empty()
                    : Optional.of("no operation was answered during '" + name
                            + "', although a quorum was up. Run for longer, or on a machine with less load");
        }

        /** A violation shows only where clients are answered, unless the faults were meant to stop everything. */
        public boolean tested() {
            return hurt() + signs > 0 && (answered > 0 || silent == 0);
        }

        /** For a fault that is not {@link #tested}. */
        String whyUntested(String name) {
            return whyUndecided(name)
                    .orElse("'" + name + "' struck, but no operation failed or was much slower than without faults, and"
                            + " there was no other sign. Run for longer, or name a target that clients depend on");
        }
    }

    /** An operation with its completion, if it has one. */
    record Call(HistoryEvent invocation, @Nullable HistoryEvent completion, long to) {
        long from() {
            return invocation.nanos();
        }

        long nanos() {
            return to - from();
        }

        boolean affectedBy(FaultSpan fault) {
            return to >= fault.from() && from() <= fault.to() + AFTERMATH_NANOS;
        }

        boolean overlaps(FaultSpan fault) {
            return to >= fault.from() && from() <= fault.to();
        }

        /** Whether it began and was answered during the fault, or shortly after a fault without duration. */
        boolean answeredDuring(FaultSpan fault) {
            long until = fault.healing() + (fault.healing() == fault.injected() ? AFTERMATH_NANOS : 0);
            return end() == HistoryEvent.Type.OK && from() >= fault.injected() && to <= until;
        }

        HistoryEvent.Type end() {
            return completion == null ? HistoryEvent.Type.INFO : completion.type();
        }
    }

    /** In the order of their completions; those without one come last, and last until {@code end}. */
    static List<Call> calls(List<HistoryEvent> history, long end) {
        List<Call> calls = new ArrayList<>();
        Map<Long, HistoryEvent> open = new HashMap<>();
        for (HistoryEvent event : history) {
            if (event.type() == HistoryEvent.Type.INVOKE) {
                open.put(event.process(), event);
            } else {
                HistoryEvent invocation = open.remove(event.process());
                if (invocation != null) {
                    calls.add(new Call(invocation, event, event.nanos()));
                }
            }
        }
        open.values().forEach(invocation -> calls.add(new Call(invocation, null, end)));
        return calls;
    }

    /** By nemesis; one that never struck has zeros if it is among {@code names}. */
    static Map<String, Count> counts(List<String> names, List<Call> calls, List<FaultSpan> faults) {
        Yardstick yardstick = new Yardstick(calls, faults);
        Map<String, Count> counts = new TreeMap<>();
        for (String name : names) {
            List<FaultSpan> own =
                    faults.stream().filter(f -> f.nemesis().equals(name)).toList();
            // The aftermath of a fault ends where another one is in effect.
            List<Call> touched = calls.stream()
                    .filter(call -> own.stream().anyMatch(call::affectedBy))
                    .filter(call -> own.stream().anyMatch(call::overlaps)
                            || faults.stream().noneMatch(call::overlaps))
                    .toList();
            Predicate<Call> fails = yardstick.failuresBeyondChance(touched);
            int failed = (int) touched.stream().filter(fails).count();
            List<Call> answers = touched.stream()
                    .filter(call -> call.end() != HistoryEvent.Type.INFO && !fails.test(call))
                    .toList();
            int late = yardstick.delayed(answers, own, failed > 0);
            int signs = own.stream()
                    .filter(f -> calls.stream().anyMatch(call -> call.affectedBy(f)))
                    .mapToInt(FaultSpan::signs)
                    .sum();
            int answered = (int) calls.stream()
                    .filter(c -> own.stream().anyMatch(c::answeredDuring))
                    .count();
            int silent = (int) own.stream()
                    .filter(f -> f.quorum() && calls.stream().noneMatch(call -> call.answeredDuring(f)))
                    .count();
            counts.put(name, new Count(own.size(), failed, late, signs, answered, silent));
        }
        return counts;
    }

    /** How long at least one fault was active. */
    static long nanosUnderFaults(List<FaultSpan> faults) {
        long sum = 0;
        long until = 0;
        for (FaultSpan fault : faults.stream()
                .sorted(Comparator.comparingLong(FaultSpan::from))
                .toList()) {
            sum += Math.max(0, fault.to() - Math.max(until, fault.from()));
            until = Math.max(until, fault.to());
        }
        return sum;
    }

    /** The longest time in which no operation was answered although a quorum was there. */
    static long longestSilence(List<Call> calls, List<FaultSpan> faults) {
        long longest = 0;
        long last = -1;
        for (long answered : calls.stream()
                .filter(call -> call.end() == HistoryEvent.Type.OK)
                .mapToLong(Call::to)
                .sorted()
                .toArray()) {
            long from = last;
            boolean quorum =
                    faults.stream().allMatch(f -> f.quorum() || f.from() > answered || f.to() + AFTERMATH_NANOS < from);
            longest = from >= 0 && quorum ? Math.max(longest, answered - from) : longest;
            last = answered;
        }
        return longest;
    }
}
