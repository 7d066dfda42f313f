package io.concordat.jepsen.run;

import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.check.Window;
import io.concordat.jepsen.history.HistoryEvent;
import io.concordat.jepsen.internal.CallModel;
import io.concordat.jepsen.nemesis.FaultScheduler.FaultSpan;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run.
 *
 * @param validity valid only if the history is linearizable, everything could be read back and no states have differed
 * @param reasons why it is not valid, as text, the history's first; empty for a valid one
 * @param history all events in the order of time
 * @param judgement the judgement of the history alone
 * @param window what refutes it, where one was found
 * @param hashes the hashes of the nodes' states at one index; empty when they did not reach one, or had differed before
 * @param counts the effects of the faults, by nemesis
 * @param clientErrors why operations failed or had no answer, and how often
 */
public record RunResult(
        RunPlan plan,
        String workload,
        String model,
        Validity validity,
        List<String> reasons,
        List<HistoryEvent> history,
        Judgement judgement,
        @Nullable Window<?> window,
        Map<Integer, String> hashes,
        List<FaultSpan> faults,
        Map<String, FaultImpact.Count> counts,
        Map<String, Integer> clientErrors,
        double seconds) {

    public int operations() {
        return count(HistoryEvent.Type.INVOKE);
    }

    int count(HistoryEvent.Type type) {
        return (int) history.stream().filter(e -> e.type() == type).count();
    }

    private long longestSilence() {
        return FaultImpact.longestSilence(FaultImpact.calls(history, Long.MAX_VALUE), faults);
    }

    boolean statesEqual() {
        return hashes.values().stream().distinct().count() == 1;
    }

    boolean hasModel() {
        return !model.equals(CallModel.NONE);
    }

    /** What the verdict says nothing about. */
    List<String> unchecked() {
        List<String> parts = new ArrayList<>();
        if (!hasModel()) {
            parts.add("the replies, because the workload has no model. Only the members' states were compared");
        }
        faults.stream()
                .filter(fault -> List.of("bit-flip", "byzantine").contains(fault.nemesis()))
                .map(fault -> "the state of " + fault.target().split(":", 2)[0] + " between '" + fault.nemesis()
                        + "' and the final comparison")
                .distinct()
                .forEach(parts::add);
        clientErrors.forEach((error, count) -> {
            // The codes of a command and of a query.
            if (error.endsWith(" failed: FAILED") || error.endsWith(" failed: INTERNAL")) {
                parts.add(count + " calls of '" + error.split(" ", 2)[0]
                        + "' in which the state machine threw. The nodes log the stack trace");
            }
        });
        return parts;
    }

    /** Fails unless the run is valid, and says where to look. For tests, with or without a model. */
    public void assertValid() {
        if (validity != Validity.VALID) {
            String invalid = judgement.validity() == Validity.INVALID ? "not linearizable" : "invalid";
            throw new AssertionError(workload + " on " + plan.protocol() + " is "
                    + (validity == Validity.INVALID ? invalid : "undecided")
                    + " (seed " + plan.seed() + "): " + String.join("\n", reasons) + "\nsee "
                    + plan.directory());
        }
    }

    /** As {@link #assertValid}, but also fails if no model has checked the replies. */
    public void assertLinearizable() {
        assertValid();
        if (!hasModel()) {
            throw new AssertionError("only the members' states were compared, because " + workload
                    + " ran without a model: add one with checkedBy, or call assertValid");
        }
    }

    private Map<String, Integer> byNemesis(Function<FaultImpact.Count, Integer> statistic) {
        Map<String, Integer> statistics = new TreeMap<>();
        counts.forEach((name, count) -> statistics.put(name, statistic.apply(count)));
        return statistics;
    }

    /** As {@code concordat jepsen run} prints it. */
    public Map<String, Object> summary() {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("valid", validity == Validity.UNKNOWN ? "unknown" : validity == Validity.VALID);
        line.put("operations", operations());
        line.put("nemeses", byNemesis(FaultImpact.Count::fired));
        line.put("hurt", byNemesis(FaultImpact.Count::hurt));
        Map<String, Integer> signs = byNemesis(FaultImpact.Count::signs);
        signs.values().removeIf(count -> count == 0);
        line.put("signs", signs);
        line.put("answered", byNemesis(FaultImpact.Count::answered));
        line.put("faultsWithQuorum", faults.stream().filter(FaultSpan::quorum).count());
        line.put(
                "faultsWithoutAnswer",
                counts.values().stream().mapToInt(FaultImpact.Count::silent).sum());
        Map<String, String> untested = new TreeMap<>();
        counts.forEach((name, count) -> {
            if (!count.tested()) {
                untested.put(name, count.whyUntested(name));
            }
        });
        line.put("untested", List.copyOf(untested.keySet()));
        line.put("untestedBecause", untested);
        line.put("unchecked", unchecked());
        line.put("seconds", seconds);
        line.put("secondsUnderFaults", FaultImpact.nanosUnderFaults(faults) / 1e9);
        line.put("longestSilenceSeconds", longestSilence() / 1e9);
        // Faults can take longer than planned.
        long nanos = faults.stream().mapToLong(FaultSpan::to).reduce(plan.time().toNanos(), Math::max);
        line.put("answeredPerSecond", count(HistoryEvent.Type.OK) / Math.max(1e-3, nanos / 1e9));
        line.put("triedPerSecond", plan.rate());
        line.put("protocol", plan.protocol());
        line.put("nodes", plan.nodes());
        line.put("workload", workload);
        line.put("model", model);
        line.put("seed", plan.seed());
        line.put("ok", count(HistoryEvent.Type.OK));
        line.put("failed", count(HistoryEvent.Type.FAIL));
        line.put("unknown", count(HistoryEvent.Type.INFO));
        line.put("statesEqual", statesEqual());
        line.put("directory", plan.directory().toString());
        if (!reasons.isEmpty()) {
            line.put("reasons", reasons);
        }
        return line;
    }
}
