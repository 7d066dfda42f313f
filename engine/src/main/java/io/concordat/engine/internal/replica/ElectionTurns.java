package io.concordat.engine.internal.replica;

import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Lets only some groups of a node look for a leader at a time. If a thousand did, their timers and votes would take all
 * CPU, and no election would end. A replica is known by the task that tells it of its turn. Thread-safe.
 */
final class ElectionTurns {
    static final int AT_ONCE = 48;

    private final Set<Runnable> holders = new HashSet<>();
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    /** Whether the replica has a turn. If not, {@code replica} runs when it gets one, and must not block. */
    synchronized boolean take(Runnable replica) {
        if (holders.contains(replica) || (holders.size() < AT_ONCE && holders.add(replica))) {
            return true;
        }
        waiting.add(replica);
        return false;
    }

    /** Ends its turn or its wait. */
    synchronized void release(Runnable replica) {
        waiting.remove(replica);
        Iterator<Runnable> queue = waiting.iterator();
        if (holders.remove(replica) && queue.hasNext()) {
            Runnable next = queue.next();
            queue.remove();
            holders.add(next);
            next.run();
        }
    }
}
