package io.concordat.jepsen.check;

import io.concordat.jepsen.check.ConfigurationSearch.Configuration;
import io.concordat.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The part of a history that refutes it: from every possible state before it, no order of its operations is left.
 *
 * @param entries the operations of the window, for every way in which the history before it can have ended
 * @param culprit the operation at whose return no order is left
 * @param confirmedBy the second engine that refuted each entry; empty when none did within the limits
 */
public record Window<S>(List<Problem<S>> entries, Operation culprit, String confirmedBy) {
    public Window {
        entries = List.copyOf(entries);
    }

    public boolean confirmed() {
        return !confirmedBy.isEmpty();
    }

    /** The possible states before it, as text. */
    public List<String> states() {
        return entries.stream()
                .map(e -> e.model().describe(e.initial()))
                .distinct()
                .toList();
    }

    /** The operations of all entries, in the order of their calls. */
    public List<Operation> operations() {
        return entries.stream()
                .flatMap(e -> e.operations().stream())
                .distinct()
                .sorted(java.util.Comparator.comparingInt(Operation::called))
                .toList();
    }

    /**
     * Finds the smallest window of a refuted history: from the call of the operation that cannot be placed to the
     * earliest return that completes the refutation. Empty when the search did not finish within the budget.
     */
    public static <S> Optional<Window<S>> find(Problem<S> problem, SearchBudget budget) {
        ConfigurationSearch<S> whole = search(problem, budget);
        if (!(whole.advance(Integer.MAX_VALUE) instanceof Verdict.Invalid refuted)) {
            return Optional.empty();
        }
        Operation failed = whole.failed();
        if (failed == null) {
            return Optional.empty();
        }
        ConfigurationSearch<S> entering = search(problem, budget);
        if (entering.advance(failed.called()) != null) {
            return Optional.empty();
        }
        List<Operation> later = problem.operations().stream()
                .filter(o -> o.called() >= failed.called())
                .toList();
        List<Problem<S>> entries = new ArrayList<>();
        for (Configuration<S> c : entering.frontier) {
            List<Operation> left = new ArrayList<>(entering.unusedIn(c));
            left.addAll(entering.openIn(c));
            left.addAll(later);
            left.sort(Comparator.comparingInt(Operation::called));
            entries.add(new Problem<>(problem.model(), c.state, left));
        }
        return Optional.of(confirmed(problem, entries, failed, refuted.culprit(), budget));
    }

    @SuppressWarnings("unchecked") // A counter's states are numbers.
    private static <S> ConfigurationSearch<S> search(Problem<S> problem, SearchBudget budget) {
        Optional<CounterSweep.Run> counter = CounterSweep.start(problem, budget, false);
        return counter.isPresent()
                ? (ConfigurationSearch<S>) (ConfigurationSearch<?>) counter.get()
                : new FrontierSearch.Run<>(problem, budget);
    }

    private static <S> Window<S> confirmed(
            Problem<S> problem, List<Problem<S>> entries, Operation failed, Operation latest, SearchBudget budget) {
        SearchAlgorithm second = new DepthFirstSearch();
        int[] ends = problem.operations().stream()
                .filter(o -> o.returned() >= failed.returned() && o.called() <= latest.returned())
                .mapToInt(Operation::returned)
                .filter(r -> r <= latest.returned())
                .sorted()
                .toArray();
        for (int end : ends) {
            List<Problem<S>> cut = entries.stream().map(e -> e.until(end)).toList();
            if (cut.stream().allMatch(e -> second.decide(e, budget.child()) instanceof Verdict.Invalid)) {
                Operation culprit = problem.operations().stream()
                        .filter(o -> o.returned() == end)
                        .findFirst()
                        .orElse(failed);
                return new Window<>(cut, culprit, second.name());
            }
        }
        return new Window<>(
                entries.stream().map(e -> e.until(latest.returned())).toList(), failed, "");
    }
}
