package io.concordat.engine.internal.replica.idle;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Lets only some groups of a node look for a leader at a time. If a thousand did, their timers and votes would take all
 * CPU, and no election would end. A replica is known by the task that tells it of its turn. Thread-safe.
 */
final class ElectionTurns {
    /** The sum of the weights of the replicas that have a turn. */
    private final int atOnce;

    /** Room for the turns of three peers. More are asked for only by old messages, or by a Byzantine peer. */
    private final int withThoseAhead;

    private final Map<Runnable, Integer> holders = new HashMap<>();
    private final Map<Runnable, Integer> waiting = new LinkedHashMap<>();
    /** They get the turns that nobody in {@link #waiting} needs. */
    private final Map<Runnable, Integer> behind = new LinkedHashMap<>();

    private int used;

    ElectionTurns(int atOnce) {
        this.atOnce = atOnce;
        this.withThoseAhead = 4 * atOnce;
    }

    /** Whether the replica has a turn. If not, {@code replica} runs when it gets one, and must not block. */
    synchronized boolean take(Runnable replica, int weight) {
        behind.remove(replica);
        return takeOrWait(replica, weight, waiting);
    }

    /** As {@link #take}, but the replica waits behind all that call that method, also later. */
    synchronized boolean takeSpare(Runnable replica, int weight) {
        waiting.remove(replica);
        return takeOrWait(replica, weight, behind);
    }

    private boolean takeOrWait(Runnable replica, int weight, Map<Runnable, Integer> queue) {
        if (used < atOnce) {
            grant(replica, weight);
        } else if (!holders.containsKey(replica)) {
            queue.put(replica, weight);
        }
        return holders.containsKey(replica);
    }

    /** Gives the replica a turn ahead of the queue, beyond {@link #atOnce} too. Returns whether it has one. */
    synchronized boolean takeAhead(Runnable replica, int weight) {
        if (used < withThoseAhead) {
            grant(replica, weight);
        }
        return holders.containsKey(replica);
    }

    private void grant(Runnable replica, int weight) {
        leaveQueue(replica);
        if (holders.putIfAbsent(replica, weight) == null) {
            used += weight;
        }
    }

    private void leaveQueue(Runnable replica) {
        waiting.remove(replica);
        behind.remove(replica);
    }

    /** Ends its turn or its wait. */
    synchronized void release(Runnable replica) {
        leaveQueue(replica);
        Integer weight = holders.remove(replica);
        used -= weight == null ? 0 : weight;
        while (used < atOnce && !(waiting.isEmpty() && behind.isEmpty())) {
            Map.Entry<Runnable, Integer> first =
                    (waiting.isEmpty() ? behind : waiting).entrySet().iterator().next();
            Runnable next = first.getKey();
            grant(next, first.getValue());
            next.run();
        }
    }
}
