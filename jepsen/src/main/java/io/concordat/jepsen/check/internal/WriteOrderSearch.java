package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.check.SearchBudget;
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

    /** That one chain precedes another. */
    private static final class Choice {
        final Span earlier;
        final Span later;
        final long number;

        /** The guesses from which it follows. A guess follows from itself. */
        final Set<Choice> guesses = new HashSet<>();

        Choice(Span earlier, Span later, long number) {
            this.earlier = earlier;
            this.later = later;
            this.number = number;
        }
    }

    private final DependencyGraph graph;
    private final boolean snapshots;
    private final IncrementalOrder<Choice> order;
    private final List<List<Span>> keys = new ArrayList<>();
    private final Map<Integer, List<Integer>> keysOfNode = new HashMap<>();
    private final BitSet unchecked = new BitSet();
    private final List<Choice> choices = new ArrayList<>();
    private List<WriteChain> conflict = List.of();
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

    /** Two chains of which neither can come first; empty unless the search has proved that no order exists. */
    List<WriteChain> conflict() {
        return conflict;
    }

    private boolean precedes(Span one, Span other) {
        return order.position(one.chain.end()) < order.position(other.firstCommit)
                && order.position(one.lastCommit) < order.position(other.start);
    }

    private boolean separate(Span one, Span other) {
        Set<Choice> against = obstacle(one, other);
        if (against != null) {
            return force(other, one, against);
        }
        against = obstacle(other, one);
        if (against != null) {
            return force(one, other, against);
        }
        Choice guess = middle(one) <= middle(other) ? choose(one, other) : choose(other, one);
        guess.guesses.add(guess);
        return true;
    }

    private long middle(Span span) {
        return (long) order.position(span.start) + order.position(span.chain.end());
    }

    /** Makes a choice whose opposite the {@code blamed} guesses rule out, or else reverses a guess. */
    private boolean force(Span first, Span second, Set<Choice> blamed) {
        Span earlier = first;
        Span later = second;
        for (Set<Choice> more = obstacle(earlier, later); more != null; more = obstacle(earlier, later)) {
            blamed.addAll(more);
            if (blamed.isEmpty()) {
                conflict = List.of(earlier.chain, later.chain);
                return false;
            }
            Choice wrong = Collections.max(blamed, Comparator.comparingLong(guess -> guess.number));
            blamed.remove(wrong);
            retract(wrong);
            earlier = wrong.later;
            later = wrong.earlier;
        }
        choose(earlier, later).guesses.addAll(blamed);
        return true;
    }

    /** The guesses with which this order would close a cycle; null when it closes none. */
    private @Nullable Set<Choice> obstacle(Span earlier, Span later) {
        List<Choice> path = order.path(later.firstCommit, earlier.chain.end());
        if (path == null && snapshots) {
            path = order.path(later.start, earlier.lastCommit);
        }
        if (path == null) {
            return null;
        }
        Set<Choice> guesses = new HashSet<>();
        path.forEach(choice -> guesses.addAll(choice.guesses));
        return guesses;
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
            if (choice.guesses.contains(guess)) {
                order.remove(choice.earlier.chain.end(), choice.later.firstCommit, choice);
                order.remove(choice.earlier.lastCommit, choice.later.start, choice);
            }
        }
        since.removeIf(choice -> choice.guesses.contains(guess));
    }
}
