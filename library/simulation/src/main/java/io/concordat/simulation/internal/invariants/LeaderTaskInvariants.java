package io.concordat.simulation.internal.invariants;

import io.concordat.simulation.internal.invariants.ExecutionInvariants.CommandPosition;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What a task that runs while its member leads may rely on. */
public final class LeaderTaskInvariants {
    private static final Comparator<Leadership> IN_ORDER =
            Comparator.comparingLong(Leadership::epoch).thenComparingLong(Leadership::term);

    private final Checks checks;
    private final ClientInvariants clients;

    /** For each node, its newest leadership and what was acknowledged before its election. */
    private final Map<Integer, Leadership> newest = new TreeMap<>();

    private final TreeMap<Long, Leadership> byFence = new TreeMap<>();

    private record Leadership(int node, long epoch, long term, long acknowledged) {
        @Override
        public String toString() {
            return "node " + node + " in term " + term + " of epoch " + epoch;
        }
    }

    LeaderTaskInvariants(Checks checks, ClientInvariants clients) {
        this.checks = checks;
        this.clients = clients;
    }

    /** The newest batch of which a client has a reply. */
    public long acknowledged() {
        return CommandPosition.indexOf(clients.begins());
    }

    public void elected(int node, long epoch, long term) {
        newest.put(node, new Leadership(node, epoch, term, acknowledged()));
    }

    /** A task begins. {@code beforeClaim}: what was {@link #acknowledged} when its program asked for that. */
    public void began(int node, long fence, long executed, long beforeClaim) {
        Leadership own = newest.get(node);
        if (own == null) {
            checks.violated("task-at-the-leader", "a task begins at node " + node + ", which has never led");
            return;
        }
        long needed = Math.max(beforeClaim, own.acknowledged());
        checks.require(
                executed >= needed,
                "task-on-current-state",
                () -> "a task begins at " + own + " on the state of index " + executed + ", but " + needed
                        + " was acknowledged before");
        Leadership same = byFence.put(fence, own);
        checks.require(same == null, "task-fences-grow", () -> own + " gets the fence " + fence + " of " + same);
        inOrder(byFence.lowerEntry(fence), Map.entry(fence, own));
        inOrder(Map.entry(fence, own), byFence.higherEntry(fence));
    }

    private void inOrder(Map.@Nullable Entry<Long, Leadership> lower, Map.@Nullable Entry<Long, Leadership> higher) {
        checks.require(
                lower == null || higher == null || IN_ORDER.compare(lower.getValue(), higher.getValue()) <= 0,
                "task-fences-grow",
                () -> "the fences are in another order than their leaders: " + lower + ", " + higher);
    }

    /** A task still runs, a while after its member has executed the batch at {@code executed}. */
    public void runs(int node, long fence, long executed) {
        Long later = byFence.higherKey(fence);
        checks.require(
                later == null || later > executed,
                "overtaken-task-ends",
                () -> "node " + node + " runs a task with the fence " + fence + " at index " + executed + ", although "
                        + byFence.get(later) + " has got " + later);
    }

    /** How many tasks have begun. */
    public int tasks() {
        return byFence.size();
    }
}
