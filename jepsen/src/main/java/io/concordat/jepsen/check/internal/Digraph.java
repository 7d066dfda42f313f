package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.check.internal.Anomaly.Dependency;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A directed graph whose nodes are numbered from 0. No method recurses, because paths are as long as histories. */
public final class Digraph {
    public record Edge(int from, int to, Dependency why) {}

    private final Edge[] edges;

    /** By node: where its edges begin. */
    private final int[] first;

    public Digraph(int size, List<Edge> all) {
        first = new int[size + 1];
        all.forEach(edge -> first[edge.from + 1]++);
        for (int node = 0; node < size; node++) {
            first[node + 1] += first[node];
        }
        edges = new Edge[all.size()];
        int[] next = first.clone();
        all.forEach(edge -> edges[next[edge.from]++] = edge);
    }

    public int size() {
        return first.length - 1;
    }

    public List<Edge> edges() {
        return Arrays.asList(edges);
    }

    List<Edge> from(int node) {
        return edges().subList(first[node], first[node + 1]);
    }

    public Digraph only(Predicate<Edge> kept) {
        return new Digraph(size(), Stream.of(edges).filter(kept).toList());
    }

    /** Keeps the edges that lie on a cycle. */
    public Digraph cyclicPart() {
        int[] component = components();
        return only(edge -> component[edge.from] == component[edge.to]);
    }

    /** Numbers the strongly connected components (Tarjan 1972). No edge leads to a higher number. */
    int[] components() {
        int[] component = new int[size()];
        int[] entered = new int[size()];
        int[] low = new int[size()];
        int[] next = first.clone();
        int[] path = new int[size()];
        int[] open = new int[size()];
        int opened = 0;
        int clock = 0;
        for (int root = 0; root < size(); root++) {
            path[0] = root;
            int depth = entered[root] == 0 ? 0 : -1;
            while (depth >= 0) {
                int node = path[depth];
                if (entered[node] == 0) {
                    entered[node] = ++clock;
                    low[node] = clock;
                    open[opened++] = node;
                }
                if (next[node] == first[node + 1]) {
                    depth--;
                    clock++;
                    while (low[node] == entered[node] && component[node] == 0) {
                        component[open[--opened]] = clock;
                    }
                    continue;
                }
                int to = edges[next[node]].to;
                if (entered[to] == 0) {
                    path[++depth] = to;
                } else {
                    low[node] = component[to] == 0 ? Math.min(low[node], low[to]) : low[node];
                    next[node]++;
                }
            }
        }
        return component;
    }

    /** A topological order that prefers low ranks. It lacks the nodes on and behind a cycle. */
    public int[] sorted(IntToLongFunction rank) {
        int[] waitsFor = new int[size()];
        for (Edge edge : edges) {
            waitsFor[edge.to]++;
        }
        Queue<Integer> ready = new PriorityQueue<>(Comparator.comparingLong(rank::applyAsLong));
        IntStream.range(0, size()).filter(node -> waitsFor[node] == 0).forEach(ready::add);
        IntStream.Builder order = IntStream.builder();
        while (!ready.isEmpty()) {
            int node = ready.remove();
            order.add(node);
            for (Edge edge : from(node)) {
                if (--waitsFor[edge.to] == 0) {
                    ready.add(edge.to);
                }
            }
        }
        return order.build().toArray();
    }
}
