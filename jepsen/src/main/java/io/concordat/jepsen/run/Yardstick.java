package io.concordat.jepsen.run;

import io.concordat.jepsen.history.HistoryEvent;
import io.concordat.jepsen.nemesis.FaultScheduler.FaultSpan;
import io.concordat.jepsen.run.FaultImpact.Call;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells whether faults have delayed operations, by comparing those with calm operations. Any run has outliers, such as
 * a pause for garbage collection, which delays all operations in flight. So late operations prove a fault only if they
 * recur, or if they begin with it.
 */
final class Yardstick {
    private static final double USUAL_SHARE = 0.99;
    private static final long MIN_LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /** Without a calm answer, nothing can be called late. */
    private static final long NEVER_LATE = TimeUnit.DAYS.toNanos(1);

    private static final int FEWEST_FOR_MEDIAN = 20;

    /** By this factor, late and failed operations must exceed what chance explains. */
    private static final int BEYOND_CHANCE = 4;

    private final List<Call> calm;
    /** The calm operations after the warm-up that were answered. */
    private final List<Call> usual;

    private final long lateNanos;

    /** The successes while no fault was in effect. Pauses are short, so these may follow a fault closely. */
    private final Map<String, List<Call>> betweenFaults;

    /**
     * The first half of the operations before the first fault is the warm-up, in which the nodes compile their code.
     *
     * @param calls in the order of their completions
     */
    Yardstick(List<Call> calls, List<FaultSpan> faults) {
        long first = faults.stream().mapToLong(FaultSpan::from).min().orElse(Long.MAX_VALUE);
        // What follows the last fault is the reading back, which has another load.
        long last = faults.stream().mapToLong(FaultSpan::to).max().orElse(0);
        calm = calls.stream()
                .filter(call -> call.from() < last && faults.stream().noneMatch(call::affectedBy))
                .toList();
        usual = calm.stream()
                .skip(calm.stream().filter(call -> call.to() < first).count() / 2)
                .filter(call -> call.end() != HistoryEvent.Type.INFO)
                .toList();
        List<Call> good = usual.stream()
                .filter(call -> call.end() == HistoryEvent.Type.OK)
                .toList();
        lateNanos = good.isEmpty() ? NEVER_LATE : Math.max(MIN_LATE_NANOS, 2 * quantile(good, USUAL_SHARE));
        betweenFaults = byFunction(calls.stream()
                .filter(call -> call.from() < last && call.end() == HistoryEvent.Type.OK)
                .filter(call -> faults.stream().noneMatch(f -> call.overlaps(f) || call.answeredDuring(f))));
    }

    /** A compare-and-set fails without any fault, and on an overloaded machine operations time out. */
    Predicate<Call> failuresBeyondChance(List<Call> touched) {
        Map<String, Double> byChance = failureShares(calm);
        Map<String, Double> shares = failureShares(touched);
        return call -> call.end() != HistoryEvent.Type.OK
                && shares.getOrDefault(failure(call), 0.0) >= BEYOND_CHANCE * byChance.getOrDefault(failure(call), 0.0);
    }

    private static Map<String, Double> failureShares(List<Call> calls) {
        return calls.stream()
                .filter(call -> call.end() != HistoryEvent.Type.OK)
                .collect(Collectors.toMap(Yardstick::failure, call -> 1.0 / calls.size(), Double::sum));
    }

    /** Timeouts are one kind of failure, and the refusals of each function another. */
    private static String failure(Call call) {
        return call.end() == HistoryEvent.Type.INFO ? "" : call.invocation().f();
    }

    /**
     * How many of the answers the faults have delayed.
     *
     * @param answers to the operations that touch these faults
     * @param proved whether failed operations show that the faults had an effect
     */
    int delayed(List<Call> answers, List<FaultSpan> faults, boolean proved) {
        List<Predicate<Call>> delays = new ArrayList<>();
        for (FaultSpan fault : faults) {
            byFunction(answers.stream().filter(call -> call.answeredDuring(fault)))
                    .forEach((f, during) -> {
                        long doubled = 2 * medianAround(fault, f, during.size());
                        if (during.size() >= FEWEST_FOR_MEDIAN && quantile(during, 0.5) > doubled) {
                            delays.add(call -> call.answeredDuring(fault)
                                    && call.invocation().f().equals(f)
                                    && call.nanos() > doubled);
                        }
                    });
        }
        if (proved || !delays.isEmpty() || stallsRecur(answers) || stallsBeginWith(faults, answers)) {
            delays.add(this::isLate);
        }
        return (int) answers.stream()
                .filter(call -> delays.stream().anyMatch(delay -> delay.test(call)))
                .count();
    }

    /**
     * The median of a function just before a fault or after its aftermath, whichever is higher. Latencies drift: on a
     * small machine, they fall for a minute while the nodes compile their code. A drift does not rise above both sides.
     * Many faults have too few operations after them, and the side before suffices while latencies fall.
     *
     * @param sample how many operations to take from both sides together
     */
    private long medianAround(FaultSpan fault, String f, int sample) {
        List<Call> alike = betweenFaults.getOrDefault(f, List.of());
        int each = Math.max(FEWEST_FOR_MEDIAN, sample / 2);
        List<Call> before =
                alike.stream().filter(call -> call.to() < fault.from()).toList();
        List<Call> after = alike.stream()
                .filter(call -> call.from() > fault.to() && !call.affectedBy(fault))
                .limit(each)
                .toList();
        if (before.size() < FEWEST_FOR_MEDIAN) {
            return NEVER_LATE;
        }
        long median = quantile(before.subList(Math.max(0, before.size() - each), before.size()), 0.5);
        return after.size() < FEWEST_FOR_MEDIAN ? median : Math.max(median, quantile(after, 0.5));
    }

    private boolean isLate(Call call) {
        return call.nanos() > lateNanos;
    }

    /** The calm sample is short, so it may just have missed a stall. */
    private boolean stallsRecur(List<Call> answers) {
        double byChance = (stalls(usual) + 1.0) * answers.size() / Math.max(1, usual.size());
        return stalls(answers) >= BEYOND_CHANCE * Math.max(1, byChance);
    }

    /** Late operations that overlap may have one cause, and count once. */
    private int stalls(List<Call> calls) {
        int stalls = 0;
        long until = Long.MIN_VALUE;
        for (Call call : calls.stream()
                .filter(this::isLate)
                .sorted(Comparator.comparingLong(Call::to))
                .toList()) {
            if (call.from() >= until) {
                stalls++;
                until = call.to();
            }
        }
        return stalls;
    }

    /** The loss of a leader stalls the clients only once, but at the moment of the injection. */
    private boolean stallsBeginWith(List<FaultSpan> faults, List<Call> answers) {
        long stalled = 0;
        for (FaultSpan fault : faults) {
            stalled += answers.stream()
                    .filter(call ->
                            isLate(call) && call.to() >= fault.from() && call.from() <= fault.injected() + lateNanos)
                    .mapToLong(Call::nanos)
                    .max()
                    .orElse(0);
        }
        return stalled >= BEYOND_CHANCE * lateNanos;
    }

    /** Medians are taken for each function apart, because that of fast reads and slow writes jumps between them. */
    private static Map<String, List<Call>> byFunction(Stream<Call> calls) {
        return calls.collect(Collectors.groupingBy(call -> call.invocation().f()));
    }

    private static long quantile(List<Call> calls, double share) {
        long[] times = calls.stream().mapToLong(Call::nanos).sorted().toArray();
        return times[(int) (times.length * share)];
    }
}
