package io.concordat.jepsen.check;

import io.concordat.jepsen.check.internal.DependencyGraph;
import io.concordat.jepsen.check.internal.Digraph;
import io.concordat.jepsen.check.internal.IncrementalOrder;
import io.concordat.jepsen.check.internal.WriteChain;
import io.concordat.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Orders the {@link WriteChain}s of each key so that no cycle arises. It begins with any order of the known
 * dependencies, and separates two chains wherever they overlap. If neither can come first, it reverses the latest guess
 * that is to blame, and keeps all unrelated guesses (Ginsberg, "Dynamic Backtracking", 1993).
 */
final class WriteOrderSearch {
    /** The nodes of a chain. Without snapshots, its first transaction starts where it commits. */
    private record Span(WriteChain chain, int start, int firstCommit, int lastCommit) {}

    /**
     * Two chains of which neither can come first.
     *
     * @param witnesses the transactions on the cycles that prove it; at most {@link #MOST_WITNESSES}
     */
    record Conflict(WriteChain one, WriteChain other, List<Operation> witnesses) {}

    /** Why an order is impossible: the cycles that it would close, and the guesses on which these rest. */
    private static final class Reason {
        final Set<Choice> guesses = new HashSet<>();
        final List<Operation> witnesses = new ArrayList<>();

        void add(Reason other) {
            guesses.addAll(other.guesses);
            other.witnesses.forEach(this::witness);
        }

        void witness(Operation transaction) {
            if (witnesses.size() < MOST_WITNESSES
                    && witnesses.stream().noneMatch(known -> known.id() == transaction.id())) {
                witnesses.add(transaction);
            }
        }
    }

    /** That one chain precedes another. */
    private static final class Choice {
        final Span earlier;
        final Span later;
        final long number;

        /** What rules out the opposite. A guess follows from itself. */
        final Reason reason = new Reason();

        Choice(Span earlier, Span later, long number) {
            this.earlier = earlier;
            this.later = later;
            this.number = number;
        }
    }

    /** Every choice keeps its witnesses, and a proof may involve the whole history. */
    static final int MOST_WITNESSES = 27;

    private final DependencyGraph graph;
    private final boolean snapshots;
    private final IncrementalOrder<Choice> order;
    private final List<List<Span>> keys = new ArrayList<>();
    private final Map<Integer, List<Integer>> keysOfNode = new HashMap<>();
    private final BitSet unchecked = new BitSet();
    private final List<Choice> choices = new ArrayList<>();
    private @Nullable Conflict conflict;
    private long made;

    /** Takes a graph without cycles, and the chains by key. */
    WriteOrderSearch(DependencyGraph graph, Digraph edges, List<List<WriteChain>> chains, boolean snapshots) {
        this.graph = graph;
        this.snapshots = snapshots;
        order = new IncrementalOrder<>(edges, graph.likelyOrder(edges));
        for (List<WriteChain> ofKey : chains) {
            List<Span> spans = new ArrayList<>();
            for (WriteChain chain : ofKey) {
                int first = graph.node(chain.first());
                Span span = new Span(chain, snapshots ? graph.start(first) : first, first, graph.node(chain.last()));
                spans.add(span);
                for (int node : new HashSet<>(List.of(span.start, first, span.lastCommit, chain.end()))) {
                    keysOfNode.computeIfAbsent(node, n -> new ArrayList<>(2)).add(keys.size());
                }
            }
            keys.add(spans);
        }
        unchecked.set(0, keys.size());
    }

    /** Whether an order was found within the budget and the number of choices. */
    boolean run(SearchBudget budget, long mostChoices) {
        for (int key = unchecked.nextSetBit(0); key >= 0; key = unchecked.nextSetBit(0)) {
            unchecked.clear(key);
            List<Span> spans = keys.get(key);
            spans.sort(Comparator.comparingInt(span -> order.position(span.firstCommit)));
            for (int i = 1; i < spans.size(); i++) {
                Span one = spans.get(i - 1);
                Span other = spans.get(i);
                if (precedes(one, other) || precedes(other, one)) {
                    continue;
                }
                if (made > mostChoices || budget.spent(0) != null || !separate(one, other)) {
                    return false;
                }
                unchecked.set(key);
            }
        }
        return true;
    }

    List<Operation> commits() {
        return graph.commits(order.nodes());
    }

    /** Null unless the search has proved that no order exists. */
    @Nullable
    Conflict conflict() {
        return conflict;
    }

    private boolean precedes(Span one, Span other) {
        return order.position(one.chain.end()) < order.position(other.firstCommit)
                && order.position(one.lastCommit) < order.position(other.start);
    }

    private boolean separate(Span one, Span other) {
        Reason against = obstacle(one, other);
        if (against != null) {
            return force(other, one, against);
        }
        against = obstacle(other, one);
        if (against != null) {
            return force(one, other, against);
        }
        Choice guess = middle(one) <= middle(other) ? choose(one, other) : choose(other, one);
        guess.reason.guesses.add(guess);
        return true;
    }

    private long middle(Span span) {
        return (long) order.position(span.start) + order.position(span.chain.end());
    }

    /** Makes a choice whose opposite {@code blamed} rules out, or else reverses a guess. */
    private boolean force(Span first, Span second, Reason blamed) {
        Span earlier = first;
        Span later = second;
        for (Reason more = obstacle(earlier, later); more != null; more = obstacle(earlier, later)) {
            blamed.add(more);
            if (blamed.guesses.isEmpty()) {
                conflict = new Conflict(earlier.chain, later.chain, blamed.witnesses);
                return false;
            }
            Choice wrong = Collections.max(blamed.guesses, Comparator.comparingLong(guess -> guess.number));
            blamed.guesses.remove(wrong);
            retract(wrong);
            earlier = wrong.later;
            later = wrong.earlier;
        }
        choose(earlier, later).reason.add(blamed);
        return true;
    }

    /** Null when this order closes no cycle. */
    private @Nullable Reason obstacle(Span earlier, Span later) {
        Reason reason = new Reason();
        IntConsumer passed = node -> {
            if (!graph.isJunction(node)) {
                reason.witness(graph.transaction(node));
            }
        };
        List<Choice> path = order.path(later.firstCommit, earlier.chain.end(), passed);
        if (path == null && snapshots) {
            path = order.path(later.start, earlier.lastCommit, passed);
        }
        if (path == null) {
            return null;
        }
        path.forEach(choice -> reason.add(choice.reason));
        return reason;
    }

    private Choice choose(Span earlier, Span later) {
        Choice choice = new Choice(earlier, later, made++);
        choices.add(choice);
        IntConsumer moved = node -> keysOfNode.getOrDefault(node, List.of()).forEach(unchecked::set);
        order.add(earlier.chain.end(), later.firstCommit, choice, moved);
        if (snapshots) {
            order.add(earlier.lastCommit, later.start, choice, moved);
        }
        return choice;
    }

    private void retract(Choice guess) {
        List<Choice> since = choices.subList(choices.lastIndexOf(guess), choices.size());
        for (Choice choice : since) {
            if (choice.reason.guesses.contains(guess)) {
                order.remove(choice.earlier.chain.end(), choice.later.firstCommit, choice);
                order.remove(choice.earlier.lastCommit, choice.later.start, choice);
            }
        }
        since.removeIf(choice -> choice.reason.guesses.contains(guess));
    }
}
