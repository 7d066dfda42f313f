package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.check.internal.Anomaly.Dependency;
import io.concordat.jepsen.check.internal.Anomaly.Relation;
import io.concordat.jepsen.history.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Which transactions must precede which. A dependency on all transactions from some point on leads to a junction, a
 * node without a transaction, so that the graph grows linearly with the history. Not thread-safe.
 */
final class DependencyGraph {
    /** A short cycle is easier to read. So many nodes of the first cycle are tried as the start of a shorter one. */
    private static final int STARTS = 16;

    private static final class Node {
        final @Nullable Operation transaction;
        final List<Edge> out = new ArrayList<>(2);
        int waitsFor;

        Node(@Nullable Operation transaction) {
            this.transaction = transaction;
        }
    }

    /** An edge that leaves a junction continues the dependency that led there. */
    private record Edge(Node from, Node to, Relation relation, Supplier<String> reason) {}

    private final List<Node> nodes = new ArrayList<>();
    private final Map<Integer, Node> byId = new HashMap<>();

    /** @param transactions those that certainly took effect, in the order of their calls */
    DependencyGraph(List<Operation> transactions) {
        for (Operation transaction : transactions) {
            byId.put(transaction.id(), add(transaction));
        }
    }

    private Node add(@Nullable Operation transaction) {
        Node node = new Node(transaction);
        nodes.add(node);
        return node;
    }

    private Node node(Operation transaction) {
        Node node = byId.get(transaction.id());
        if (node == null) {
            throw new IllegalArgumentException("not in the graph: " + transaction.describe());
        }
        return node;
    }

    /** No transaction depends on itself. */
    void depend(Operation first, Operation second, Relation relation, Supplier<String> reason) {
        if (first.id() != second.id()) {
            link(node(first), node(second), relation, reason);
        }
    }

    private static void link(Node from, Node to, Relation relation, Supplier<String> reason) {
        from.out.add(new Edge(from, to, relation, reason));
    }

    /** Transactions in the order of their calls, on whose tail another transaction can depend at once. */
    final class Sequence {
        private final List<Operation> members;
        private final Relation relation;
        private final List<Node> junctions = new ArrayList<>();
        private final Map<Integer, Integer> positions = new HashMap<>();

        Sequence(List<Operation> members, Relation relation) {
            this.members = members;
            this.relation = relation;
            for (Operation member : members) {
                Node junction = add(null);
                link(junction, node(member), relation, String::new);
                if (!junctions.isEmpty()) {
                    link(junctions.get(junctions.size() - 1), junction, relation, String::new);
                }
                positions.put(member.id(), junctions.size());
                junctions.add(junction);
            }
        }

        boolean contains(Operation transaction) {
            return positions.containsKey(transaction.id());
        }

        /** {@code first} precedes all other members that were called after the event {@code position}. */
        void follow(Operation first, int position, Supplier<String> reason) {
            int from = firstCalledAfter(position);
            for (int own = positions.getOrDefault(first.id(), -1); from <= own; from++) {
                depend(first, members.get(from), relation, reason);
            }
            if (from < members.size()) {
                link(node(first), junctions.get(from), relation, reason);
            }
        }

        private int firstCalledAfter(int position) {
            int low = 0;
            int high = members.size();
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (members.get(middle).called() > position) {
                    high = middle;
                } else {
                    low = middle + 1;
                }
            }
            return low;
        }
    }

    /** Adds the order of time, and returns a cycle. One that needs no time is the worse anomaly, so it comes first. */
    Optional<Anomaly> cycleWithTime() {
        Optional<Anomaly> timeless = cycle();
        if (timeless.isPresent()) {
            return timeless;
        }
        List<Operation> all = transactions(nodes);
        Sequence byCall = new Sequence(all, Relation.REALTIME);
        all.forEach(o -> byCall.follow(o, o.returned(), () -> "it returned before the next one was called"));
        return cycle();
    }

    /** An order that respects every dependency. It lacks the transactions on and behind a cycle. */
    List<Operation> order() {
        return transactions(sorted());
    }

    private static List<Operation> transactions(List<Node> nodes) {
        List<Operation> found = new ArrayList<>();
        for (Node node : nodes) {
            if (node.transaction != null) {
                found.add(node.transaction);
            }
        }
        return found;
    }

    /** Kahn's algorithm. Afterwards the nodes that still wait are those on and behind a cycle. */
    private List<Node> sorted() {
        nodes.forEach(node -> node.waitsFor = 0);
        nodes.forEach(node -> node.out.forEach(edge -> edge.to.waitsFor++));
        List<Node> sorted =
                new ArrayList<>(nodes.stream().filter(n -> n.waitsFor == 0).toList());
        for (int i = 0; i < sorted.size(); i++) {
            for (Edge edge : sorted.get(i).out) {
                if (--edge.to.waitsFor == 0) {
                    sorted.add(edge.to);
                }
            }
        }
        return sorted;
    }

    private Optional<Anomaly> cycle() {
        if (sorted().size() == nodes.size()) {
            return Optional.empty();
        }
        // Every waiting node waits for another one, so a walk backwards must reach a cycle.
        Map<Node, Node> waitsFor = new LinkedHashMap<>();
        for (Node node : nodes) {
            if (node.waitsFor > 0) {
                node.out.forEach(edge -> waitsFor.putIfAbsent(edge.to, node));
            }
        }
        Node start = waitsFor.keySet().iterator().next();
        Set<Node> visited = new HashSet<>();
        while (visited.add(start)) {
            start = waitsFor.getOrDefault(start, start);
        }
        return shortestThrough(start).stream()
                .filter(edge -> edge.from.transaction != null)
                .limit(STARTS)
                .map(edge -> dependencies(shortestThrough(edge.from)))
                .min(Comparator.comparingInt(List::size))
                .map(Anomaly::of);
    }

    private static List<Dependency> dependencies(List<Edge> edges) {
        List<Dependency> cycle = new ArrayList<>();
        for (Edge edge : edges) {
            if (edge.from.transaction != null) {
                cycle.add(new Dependency(edge.from.transaction, edge.relation, edge.reason.get()));
            }
        }
        Dependency first = Collections.min(
                cycle, Comparator.comparingInt(d -> d.transaction().called()));
        Collections.rotate(cycle, -cycle.indexOf(first));
        return cycle;
    }

    /** Breadth first from a node on a cycle. Junctions do not count as steps. */
    private static List<Edge> shortestThrough(Node start) {
        Map<Node, Edge> reachedBy = new HashMap<>();
        Deque<Edge> next = new ArrayDeque<>(start.out);
        while (!reachedBy.containsKey(start)) {
            Edge edge = next.removeFirst();
            if (reachedBy.putIfAbsent(edge.to, edge) == null) {
                edge.to.out.forEach(edge.to.transaction == null ? next::addFirst : next::addLast);
            }
        }
        List<Edge> path = new ArrayList<>();
        for (Edge edge = reachedBy.remove(start); edge != null; edge = reachedBy.remove(edge.from)) {
            path.add(edge);
        }
        Collections.reverse(path);
        return path;
    }
}
