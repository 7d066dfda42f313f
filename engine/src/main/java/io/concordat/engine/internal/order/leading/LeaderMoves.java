package io.concordat.engine.internal.order.leading;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides when the leader of one group hands over to a member that is wanted more. Moves only go up the agreed order,
 * so two leaders never undo each other's. It outlasts epochs. Confined to the group's loop.
 *
 * <p>The member must have been fit for a waiting time, during which this one has led. A member that looks fit as a
 * follower may still fail as a leader. So its waiting time doubles each time that it again loses the leadership, or
 * does not take it. Every replica counts these setbacks, because any of them may lead next.
 */
public final class LeaderMoves {
    private static final int MOST_DOUBLINGS = 6;

    private final Map<Integer, Long> unfitAt = new TreeMap<>();
    private final Map<Integer, Setbacks> setbacks = new TreeMap<>();
    private int leader;
    private long leaderSince;

    private record Setbacks(int doublings, long lastAt) {}

    /** The replica follows {@code node}, or is that node and leads; 0 between leaders. */
    public void leaderIs(int node, long waitNanos, long now) {
        if (node != 0 && node != leader) {
            if (leader != 0) {
                setback(leader, waitNanos, now);
            }
            leader = node;
            leaderSince = now;
        }
    }

    /** {@code node} has lost the leadership, or has not taken it. */
    public void setback(int node, long waitNanos, long now) {
        // Also forgets members that were removed.
        setbacks.values().removeIf(old -> now - old.lastAt() > waitNanos << (MOST_DOUBLINGS + 1));
        Setbacks before = setbacks.get(node);
        setbacks.put(node, new Setbacks(before == null ? 0 : Math.min(before.doublings() + 1, MOST_DOUBLINGS), now));
        unfitAt.put(node, now);
    }

    /**
     * At the leader: the member that should take over now, or 0.
     *
     * @param wanted the members that are wanted more than this one, the best first
     * @param fit the members that could lead now
     */
    public int successor(List<Integer> wanted, List<Integer> fit, long waitNanos, long now) {
        unfitAt.keySet().retainAll(wanted);
        wanted.stream().filter(node -> !fit.contains(node)).forEach(node -> unfitAt.put(node, now));
        return wanted.stream()
                .filter(node -> dueAt(node, waitNanos) - now <= 0)
                .findFirst()
                .orElse(0);
    }

    /** When {@code node} should take over, if it is fit until then. */
    public long dueAt(int node, long waitNanos) {
        Setbacks known = setbacks.get(node);
        long since = Math.max(leaderSince, unfitAt.getOrDefault(node, leaderSince));
        return since + (waitNanos << (known == null ? 0 : known.doublings()));
    }
}
