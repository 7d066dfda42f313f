package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.check.internal.Anomaly.Dependency;
import io.concordat.jepsen.check.internal.Anomaly.Relation;
import io.concordat.jepsen.check.internal.Digraph.Edge;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.internal.IsolationLevel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds a short cycle of each kind. The weakest level that a cycle rules out is always found. Telling the kinds of one
 * level apart can take quadratic time or more, so the effort for each kind is limited.
 */
public final class CycleSearch {
    /** A short cycle is easier to read, so this many are compared. */
    private static final int EXAMPLES = 16;

    private static final int EDGES_PER_KIND = 5_000_000;

    private final DependencyGraph graph;
    private final Set<AnomalyKind> known;
    private final Map<AnomalyKind, Anomaly> found = new EnumMap<>(AnomalyKind.class);
    private long visited;

    private CycleSearch(DependencyGraph graph, Set<AnomalyKind> known) {
        this.graph = graph;
        this.known = known;
    }

    /** The cycles among {@code edges} that a level forbids, other than those of the {@code known} kinds. */
    public static Map<AnomalyKind, Anomaly> find(
            DependencyGraph graph, Digraph edges, IsolationLevel level, Set<AnomalyKind> known) {
        CycleSearch search = new CycleSearch(graph, known);
        if (!edges.edges().isEmpty()) {
            search.byGravity(edges.cyclicPart(), level);
        }
        search.found.keySet().removeAll(known);
        return search.found;
    }

    private void byGravity(Digraph all, IsolationLevel level) {
        Predicate<Edge> any = edge -> true;
        Predicate<Edge> reads = edge -> edge.why().relation() == Relation.WR;
        Predicate<Edge> misses = edge -> edge.why().relation() == Relation.RW;
        Digraph flow = all.only(misses.negate()).cyclicPart();
        search(AnomalyKind.G0, flow.only(reads.negate()).cyclicPart(), any, (start, edge) -> true);
        search(AnomalyKind.G1C, flow, reads, (start, edge) -> true);
        if (level.includes(IsolationLevel.SNAPSHOT_ISOLATION)) {
            Digraph split = graph.withSnapshots(all).cyclicPart();
            Predicate<Edge> onward = misses.and(graph::beginsDependency).negate();
            int[] rank = split.only(onward).components();
            search(
                    AnomalyKind.G_SINGLE,
                    split,
                    misses,
                    (start, edge) -> onward.test(edge) && rank[edge.to()] >= rank[start]);
            search(AnomalyKind.G_NONADJACENT, split, misses, (start, edge) -> true);
        }
        if (level.includes(IsolationLevel.SERIALIZABLE)) {
            BitSet missed = new BitSet();
            all.edges().stream().filter(misses).forEach(edge -> missed.set(edge.to()));
            search(
                    AnomalyKind.G2_ITEM,
                    all,
                    misses.and(edge -> missed.get(edge.from())),
                    (start, edge) -> edge.to() != start || misses.test(edge));
            if (found.isEmpty() && known.isEmpty()) {
                // The search above may have reached its limit. This one succeeds from any node.
                search(AnomalyKind.G2_ITEM, all, any, (start, edge) -> true);
            }
        }
    }

    /** Which edges may follow the first on the way back to {@code start}. */
    private interface Way {
        boolean allows(int start, Edge edge);
    }

    private void search(AnomalyKind wanted, Digraph edges, Predicate<Edge> first, Way way) {
        visited = 0;
        int examples = known.contains(wanted) ? EXAMPLES : 0;
        for (int start = 0; start < edges.size() && examples < EXAMPLES && visited < EDGES_PER_KIND; start++) {
            List<Edge> path = graph.isJunction(start) || edges.from(start).isEmpty()
                    ? List.of()
                    : shortest(edges, start, first, way);
            if (!path.isEmpty()) {
                Anomaly anomaly = anomaly(withoutRepeats(path));
                AnomalyKind kind = AnomalyKind.ofCycle(anomaly.cycle());
                found.merge(
                        kind,
                        anomaly,
                        (old, next) -> next.cycle().size() < old.cycle().size() ? next : old);
                examples += kind == wanted ? 1 : 0;
            }
        }
    }

    /** Breadth first, where only dependencies count as steps. Empty when no way leads back. */
    private List<Edge> shortest(Digraph edges, int start, Predicate<Edge> first, Way way) {
        Map<Integer, Edge> reachedBy = new HashMap<>();
        Deque<Edge> next =
                new ArrayDeque<>(edges.from(start).stream().filter(first).toList());
        while (!next.isEmpty() && !reachedBy.containsKey(start)) {
            Edge edge = next.removeFirst();
            if (reachedBy.putIfAbsent(edge.to(), edge) != null) {
                continue;
            }
            for (Edge out : edges.from(edge.to())) {
                visited++;
                if (!way.allows(start, out)) {
                    continue;
                }
                if (graph.beginsDependency(out)) {
                    next.addLast(out);
                } else {
                    next.addFirst(out);
                }
            }
        }
        List<Edge> path = new ArrayList<>();
        for (Edge edge = reachedBy.remove(start); edge != null; edge = reachedBy.remove(edge.from())) {
            if (graph.beginsDependency(edge)) {
                path.add(edge);
            }
        }
        Collections.reverse(path);
        return path;
    }

    /** A path may pass the commit of a transaction and later its start. The part in between is a cycle by itself. */
    private List<Edge> withoutRepeats(List<Edge> path) {
        // The path begins at a start, which must count as the later of the two.
        Collections.rotate(path, -1);
        Map<Integer, Integer> seen = new HashMap<>();
        for (int i = 0; i < path.size(); i++) {
            Integer before = seen.put(graph.transaction(path.get(i).from()).id(), i);
            if (before != null) {
                return path.subList(before, i);
            }
        }
        return path;
    }

    private Anomaly anomaly(List<Edge> cycle) {
        Edge last = Collections.max(
                cycle,
                Comparator.comparing(
                        edge -> graph.transaction(edge.from()),
                        Comparator.comparing(Operation::required).thenComparingInt(Operation::returned)));
        Collections.rotate(cycle, -cycle.indexOf(last));
        List<Dependency> steps = cycle.stream().map(Edge::why).toList();
        AnomalyKind kind = AnomalyKind.ofCycle(steps);
        boolean timed = steps.stream().anyMatch(Dependency::timed);
        return new Anomaly(
                timed ? kind.word + "-realtime" : kind.word,
                timed ? IsolationLevel.STRICT_SERIALIZABLE : kind.breaks,
                "Each transaction must precede the next, and the last must precede the first.",
                cycle.stream().map(edge -> graph.transaction(edge.from())).toList(),
                steps,
                null);
    }
}
