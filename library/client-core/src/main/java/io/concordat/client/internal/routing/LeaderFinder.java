package io.concordat.client.internal.routing;

import io.concordat.client.internal.link.Backoff;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.client.internal.link.GroupConnection;
import io.concordat.runtime.HostRuntime.RandomSource;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/**
 * Tracks which node probably leads, for all sessions of a client. The first hint of a node is followed at once.
 * Without hints the nodes are tried in turn, with growing pauses. A node whose connection has failed is skipped for a
 * while, because followers name a crashed leader until their election timeout. A node that is merely silent is left to
 * the {@link RollCall}. Confined to the client's loop.
 */
public final class LeaderFinder {
    private List<Integer> nodes;
    private final ClientSetup.Timeouts timeouts;
    private final Backoff backoff;
    private final SortedMap<Integer, Long> suspectedUntil = new TreeMap<>();
    private final IntConsumer found;
    private int candidate;
    /** Whether the candidate has answered as the leader since it was chosen. */
    private boolean confirmed;

    private int failures;
    private long readyAt = Long.MIN_VALUE;

    /** @param found takes each leader that is confirmed after a search */
    LeaderFinder(List<Integer> nodes, ClientSetup.Timeouts timeouts, RandomSource random, IntConsumer found) {
        this.found = found;
        this.nodes = nodes;
        this.timeouts = timeouts;
        this.backoff = new Backoff(timeouts.firstBackoff(), random);
        this.candidate = nodes.get((int) random.nextLong(nodes.size()));
    }

    /**
     * A new epoch has begun. The last leader is tried first, and at once.
     *
     * @param ready the members that took part in the change; the others may be dead
     */
    void restart(List<Integer> voters, Set<Integer> ready, long now) {
        nodes = voters;
        confirmed = false;
        failures = 0;
        readyAt = Long.MIN_VALUE;
        suspectedUntil.clear();
        voters.stream()
                .filter(node -> !ready.contains(node))
                .forEach(node -> suspectedUntil.put(node, now + timeouts.suspicion()));
        if (!voters.contains(candidate) || suspected(candidate, now)) {
            candidate = after(candidate, now);
        }
    }

    /** The node to try next. */
    int candidate() {
        return candidate;
    }

    /** When to try it, monotonic nanoseconds. */
    long readyAt() {
        return readyAt;
    }

    /** {@code node} has answered as only a leader can. */
    public void leads(int node) {
        boolean known = confirmed && candidate == node;
        confirmed = true;
        candidate = node;
        failures = 0;
        readyAt = Long.MIN_VALUE;
        suspectedUntil.remove(node);
        if (!known) {
            found.accept(node);
        }
    }

    /** {@code node} does not lead and names {@code hint}, 0 for none. Ignored once another node is tried. */
    public void notLeader(int node, int hint, long now) {
        if (node != candidate && node != GroupConnection.ALL_MEMBERS) {
            return;
        }
        failures++;
        confirmed = false;
        boolean useful = hint != node && nodes.contains(hint) && !suspected(hint, now);
        candidate = useful ? hint : after(node, now);
        // Only the first hint is followed without a pause: two nodes that name each other must not cause a busy
        // loop.
        readyAt = useful && failures == 1 ? Long.MIN_VALUE : now + backoff.delay(failures, timeouts.longestBackoff());
    }

    /** {@code node} could not be reached. */
    public void unreachable(int node, long now) {
        unreachable(node, now, timeouts.longestBackoff());
    }

    public void unreachable(int node, long now, long longestPause) {
        suspectedUntil.put(node, now + timeouts.suspicion());
        if (node == candidate) {
            failures++;
            confirmed = false;
            candidate = after(node, now);
            readyAt = now + backoff.delay(failures, longestPause);
        }
    }

    private int after(int node, long now) {
        int at = nodes.indexOf(node);
        for (int i = 1; i < nodes.size(); i++) {
            int next = nodes.get((at + i) % nodes.size());
            if (!suspected(next, now)) {
                return next;
            }
        }
        return nodes.get((at + 1) % nodes.size());
    }

    private boolean suspected(int node, long now) {
        Long until = suspectedUntil.get(node);
        return until != null && now < until;
    }
}
