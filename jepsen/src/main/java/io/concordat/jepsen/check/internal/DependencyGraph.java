package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.check.internal.Anomaly.Dependency;
import io.concordat.jepsen.check.internal.Anomaly.Relation;
import io.concordat.jepsen.check.internal.Digraph.Edge;
import io.concordat.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Which transactions must precede which. A dependency on many transactions leads to a junction, a node without a
 * transaction, so that the graph grows linearly with the history. Not thread-safe.
 *
 * <p>The transactions have the lowest numbers, and the junctions follow. In {@link #withSnapshots}, the nodes at which
 * the transactions start come last.
 */
public final class DependencyGraph {
    private static final Dependency EARLIER =
            new Dependency(Relation.REALTIME, null, true, () -> "it returned before the next one was called");
    private static final Dependency RUNS = new Dependency(Relation.REALTIME, null, false, String::new);

    private final List<Operation> transactions;
    private final Map<Integer, Integer> byId = new HashMap<>();
    private final List<Edge> edges = new ArrayList<>();
    private int size;

    /** Takes the transactions that certainly took effect, in the order of their calls. */
    public DependencyGraph(List<Operation> transactions) {
        this.transactions = transactions;
        transactions.forEach(transaction -> byId.put(transaction.id(), size++));
        Sequence byCall = new Sequence(transactions, Relation.REALTIME);
        transactions.forEach(transaction -> byCall.follow(transaction, transaction.returned(), EARLIER));
    }

    public int node(Operation transaction) {
        return Objects.requireNonNull(byId.get(transaction.id()));
    }

    /** The node at which the transaction of {@code node} takes its snapshot. */
    public int start(int node) {
        return size + node;
    }

    public boolean isJunction(int node) {
        return node >= transactions.size() && node < size;
    }

    public Operation transaction(int node) {
        return transactions.get(node % size);
    }

    /** The transactions in the order in which they commit. */
    public List<Operation> commits(int[] order) {
        return IntStream.of(order)
                .filter(node -> node < transactions.size())
                .mapToObj(transactions::get)
                .toList();
    }

    /**
     * Sorts a graph without cycles by a guess at when each transaction took effect. A stale read moves back to the
     * state that it saw; otherwise it would hold up everything that followed that state.
     */
    public int[] likelyOrder(Digraph graph) {
        int[] order = graph.sorted(node -> 0);
        long[] time = new long[order.length];
        for (int i = order.length - 1; i >= 0; i--) {
            int node = order[i];
            time[node] = isJunction(node) ? Long.MAX_VALUE : twiceTheMiddle(node);
            graph.from(node).forEach(edge -> time[node] = Math.min(time[node], time[edge.to()]));
        }
        return graph.sorted(node -> isJunction(node) ? -1 : time[node]);
    }

    private long twiceTheMiddle(int node) {
        Operation o = transaction(node);
        return (long) o.called() + (o.required() ? o.returned() : o.called());
    }

    /** No transaction depends on itself. */
    void depend(Operation first, Operation second, Dependency why) {
        if (first.id() != second.id()) {
            edges.add(new Edge(node(first), node(second), why));
        }
    }

    /** A new junction that follows a write and all reads of it. */
    int afterReads(Operation writer, List<Operation> readers) {
        Dependency read = new Dependency(Relation.RW, null, false, String::new);
        edges.add(new Edge(node(writer), size, RUNS));
        readers.forEach(reader -> edges.add(new Edge(node(reader), size, read)));
        return size++;
    }

    public Digraph all() {
        return new Digraph(size, edges);
    }

    /**
     * Splits each transaction into a start, where it reads, and a commit, where it writes. Only the cycles without two
     * rw edges in a row remain, which are those that snapshot isolation forbids.
     */
    public Digraph withSnapshots(Digraph graph) {
        List<Edge> split = new ArrayList<>();
        for (int node = 0; node < transactions.size(); node++) {
            split.add(new Edge(start(node), node, RUNS));
        }
        for (Edge edge : graph.edges()) {
            boolean missed = edge.why().relation() == Relation.RW;
            split.add(new Edge(
                    missed && !isJunction(edge.from()) ? start(edge.from()) : edge.from(),
                    !missed && !isJunction(edge.to()) ? start(edge.to()) : edge.to(),
                    edge.why()));
        }
        return new Digraph(size + transactions.size(), split);
    }

    /** False for an edge that continues a dependency from a junction, or leads from a start to its commit. */
    boolean beginsDependency(Edge edge) {
        return !isJunction(edge.from()) && edge.from() != start(edge.to());
    }

    /** Transactions in the order of their calls, on whose tail another transaction can depend at once. */
    final class Sequence {
        private final List<Operation> members;
        private final int firstJunction = size;

        Sequence(List<Operation> members, Relation relation) {
            this.members = members;
            Dependency continued = new Dependency(relation, null, relation == Relation.REALTIME, String::new);
            for (Operation member : members) {
                edges.add(new Edge(size, node(member), continued));
                if (size > firstJunction) {
                    edges.add(new Edge(size - 1, size, continued));
                }
                size++;
            }
        }

        /** {@code first} precedes all other members that were called after the event {@code position}. */
        void follow(Operation first, int position, Dependency why) {
            int from = firstCalledAfter(position);
            int own = firstCalledAfter(first.called()) - 1;
            while (from <= own && members.get(own).id() == first.id()) {
                depend(first, members.get(from++), why);
            }
            if (from < members.size()) {
                edges.add(new Edge(node(first), firstJunction + from, why));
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
}
