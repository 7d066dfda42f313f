package io.concordat.jepsen.check.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a topological order while edges come and go (Pearce and Kelly 2006). A new edge moves only nodes that lie
 * between its ends, so its cost depends on the concurrency of a history, not on its length.
 *
 * @param <C> the cause of an edge that was added
 */
public final class IncrementalOrder<C> {
    private record Arc<C>(int from, int to, @Nullable C cause) {}

    private final List<List<Arc<C>>> out = new ArrayList<>();
    private final List<List<Arc<C>>> in = new ArrayList<>();
    private final int[] order;
    private final int[] position;
    private final List<@Nullable Arc<C>> reachedBy;
    private final long[] reachedIn;
    private long walks;

    public IncrementalOrder(Digraph fixed, int[] order) {
        this.order = order;
        position = new int[order.length];
        reachedIn = new long[order.length];
        reachedBy = new ArrayList<>(order.length);
        for (int i = 0; i < order.length; i++) {
            position[order[i]] = i;
            out.add(new ArrayList<>(2));
            in.add(new ArrayList<>(2));
            reachedBy.add(null);
        }
        fixed.edges().forEach(edge -> link(new Arc<>(edge.from(), edge.to(), null)));
    }

    private void link(Arc<C> arc) {
        out.get(arc.from).add(arc);
        in.get(arc.to).add(arc);
    }

    public int position(int node) {
        return position[node];
    }

    public int[] nodes() {
        return order.clone();
    }

    /** The causes along a path with the fewest added edges, whose nodes it reports; null when there is no path. */
    @Nullable
    public List<C> path(int from, int to, IntConsumer passed) {
        if (position[from] > position[to]) {
            return null;
        }
        walk(from, to);
        if (reachedIn[to] != walks) {
            return null;
        }
        List<C> causes = new ArrayList<>();
        passed.accept(from);
        for (int node = to; node != from; ) {
            passed.accept(node);
            Arc<C> arc = Objects.requireNonNull(reachedBy.get(node));
            if (arc.cause != null) {
                causes.add(arc.cause);
            }
            node = arc.from;
        }
        return causes;
    }

    /** Adds an edge that closes no cycle, and reports the nodes that it moves. */
    public void add(int from, int to, C cause, IntConsumer moved) {
        if (position[from] > position[to]) {
            List<Integer> places = walk(from, to);
            List<Integer> later = walk(to, from);
            Collections.sort(places);
            Collections.sort(later);
            places.addAll(later);
            int[] nodes = places.stream().mapToInt(place -> order[place]).toArray();
            Collections.sort(places);
            for (int i = 0; i < nodes.length; i++) {
                order[places.get(i)] = nodes[i];
                position[nodes[i]] = places.get(i);
                moved.accept(nodes[i]);
            }
        }
        link(new Arc<>(from, to, cause));
    }

    public void remove(int from, int to, C cause) {
        Arc<C> arc = new Arc<>(from, to, cause);
        out.get(from).remove(arc);
        in.get(to).remove(arc);
    }

    /** Follows the edges forwards or backwards, as far as {@code goal}, and returns the positions that it reached. */
    private List<Integer> walk(int start, int goal) {
        boolean forwards = position[start] < position[goal];
        walks++;
        List<Integer> reached = new ArrayList<>();
        Deque<Arc<C>> next = new ArrayDeque<>();
        next.add(new Arc<>(start, start, null));
        while (!next.isEmpty() && reachedIn[goal] != walks) {
            Arc<C> by = next.removeFirst();
            int node = forwards ? by.to : by.from;
            if (reachedIn[node] == walks) {
                continue;
            }
            reachedIn[node] = walks;
            reachedBy.set(node, by);
            reached.add(position[node]);
            for (Arc<C> arc : (forwards ? out : in).get(node)) {
                if (forwards ? position[arc.to] > position[goal] : position[arc.from] < position[goal]) {
                    continue;
                }
                if (arc.cause == null) {
                    next.addFirst(arc);
                } else {
                    next.addLast(arc);
                }
            }
        }
        return reached;
    }
}
