package io.concordat.jepsen.check;

import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.history.internal.SafeText;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The orders of a {@link Window} that get furthest, and the states that its culprit can meet. */
final class Attempts {
    private static final int STEPS = 20_000;
    private static final int LONGEST_ORDER = 200;
    private static final int SHOWN = 6;

    /** An order that cannot be continued, and the states on the way: one more than operations. */
    record Attempt(List<Operation> order, List<String> states) {}

    private final Window<?> window;
    private final List<Attempt> longest = new ArrayList<>();
    private final Set<String> states = new LinkedHashSet<>();
    private final Set<List<Object>> tried = new HashSet<>();
    private boolean complete = true;
    private boolean culpritFits;
    private int steps;

    /** The operation at which the orders that include the culprit fail, at the latest. */
    private @Nullable Operation rival;

    public Attempts(Window<?> window) {
        this.window = window;
        window.entries().forEach(this::begin);
    }

    private <S> void begin(Problem<S> entry) {
        tried.clear();
        culpritFits |= !entry.operations().contains(window.culprit());
        walk(entry, new BitSet(), new ArrayList<>(), new ArrayList<>(List.of(entry.initial())));
    }

    private <S> void walk(Problem<S> problem, BitSet taken, List<Operation> order, List<S> path) {
        S state = path.get(order.size());
        if (!tried.add(List.of(taken.clone(), state))) {
            return;
        }
        if (++steps > STEPS || order.size() > LONGEST_ORDER) {
            complete = false;
            return;
        }
        List<Operation> all = problem.operations();
        int earliestReturn = Integer.MAX_VALUE;
        boolean stuck = true;
        Operation due = null;
        for (int i = taken.nextClearBit(0);
                i < all.size() && all.get(i).called() < earliestReturn;
                i = taken.nextClearBit(i + 1)) {
            Operation o = all.get(i);
            due = o.returned() < earliestReturn ? o : due;
            earliestReturn = Math.min(earliestReturn, o.returned());
            S next = problem.model().step(state, o);
            if (o.id() == window.culprit().id()) {
                culpritFits |= next != null;
                if (states.size() <= SHOWN) {
                    states.add(describe(problem, state));
                }
            }
            if (next != null && (o.required() || !next.equals(state))) {
                stuck = false;
                taken.set(i);
                order.add(o);
                path.add(next);
                walk(problem, taken, order, path);
                taken.clear(i);
                order.remove(order.size() - 1);
                path.remove(path.size() - 1);
            }
        }
        if (due != null && (rival == null || due.returned() > rival.returned()) && order.contains(window.culprit())) {
            rival = due;
        }
        if (stuck && (longest.size() < SHOWN || longest.get(SHOWN - 1).order.size() < order.size())) {
            keep(new Attempt(
                    List.copyOf(order),
                    path.stream().map(each -> describe(problem, each)).toList()));
        }
    }

    private void keep(Attempt attempt) {
        if (!longest.contains(attempt)) {
            longest.add(attempt);
            longest.sort(Comparator.comparingInt(each -> -each.order.size()));
            longest.subList(Math.min(SHOWN, longest.size()), longest.size()).clear();
        }
    }

    private static <S> String describe(Problem<S> problem, S state) {
        return state instanceof String
                ? Edn.write(problem.model().describe(state))
                : problem.model().describe(state).replace(HistoryBuilder.ABSENT.toString(), "nil");
    }

    public Window<?> window() {
        return window;
    }

    List<Attempt> longest() {
        return longest;
    }

    /** Present when the culprit fits some state, but then leaves no place for another operation. */
    public Optional<Anomaly> rivalry() {
        return Optional.ofNullable(rival)
                .map(other -> Anomaly.of(
                        "No order has a place for both A and B: those " + (complete ? "" : "that were tried and ")
                                + "that include A fail at B, or earlier.",
                        window.culprit(),
                        other));
    }

    /** Why the culprit, called A, has no place. */
    public String reason() {
        if (culpritFits || states.isEmpty()) {
            return "No order explains both A and the operations that returned before it did.";
        }
        boolean all = complete && states.size() <= SHOWN;
        String listed = states.stream()
                .limit(all ? SHOWN : SHOWN / 2)
                .map(Attempts::brief)
                .collect(Collectors.joining(" or "));
        return all
                ? "While A ran, the state could only be " + listed + ", in which A is impossible."
                : "A fits no order of the operations around it, which lead to states such as " + listed + ".";
    }

    /** Keeps both ends, since that is where queues and texts change. */
    static String brief(String state) {
        return state.codePointCount(0, state.length()) <= 80
                ? state
                : SafeText.shortened(state, 30) + state.substring(state.offsetByCodePoints(state.length(), -50));
    }
}
