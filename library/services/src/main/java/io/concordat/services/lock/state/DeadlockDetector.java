package io.concordat.services.lock.state;

import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockReply;
import io.concordat.services.lock.state.Lock.Hold;
import io.concordat.services.lock.state.Lock.OwnerState;
import io.concordat.services.lock.state.Lock.QueueEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Detects whether a new waiter would wait for ever, by graph reduction (Holt 1972) on the part of the wait-for graph
 * that it can reach. Owners that wait for nothing finish and release what they hold. Then the queues advance in their
 * order, and an owner that got all its locks finishes in turn. Owners that never finish are deadlocked. A search for
 * cycles alone is not enough: with readers and semaphores, an owner may wait for any one of several others.
 *
 * <p>Only a new waiter can close a cycle, so it is part of every one. The deadlines of holds are ignored, because an
 * owner may renew them.
 */
final class DeadlockDetector {
    /** A longer cycle is cut. */
    private static final int MAX_STEPS = 1_000;

    private long round;
    private final ArrayDeque<OwnerState> toVisit = new ArrayDeque<>();
    private final ArrayDeque<OwnerState> finished = new ArrayDeque<>();
    private final ArrayDeque<Lock> freed = new ArrayDeque<>();
    private final List<Lock> reached = new ArrayList<>();

    /** The shortest cycle through {@code arrival}, which is in its queue already; empty if there is none. */
    List<LockReply.Step> cycle(OwnerState arrival) {
        if (!arrival.inTheWay()) {
            return List.of();
        }
        round++;
        explore(arrival);
        boolean ends = reduce(arrival);
        List<LockReply.Step> cycle = ends ? List.of() : shortest(arrival);
        finished.clear();
        freed.clear();
        reached.clear();
        return cycle;
    }

    private void explore(OwnerState arrival) {
        visit(arrival);
        for (OwnerState owner = toVisit.poll(); owner != null; owner = toVisit.poll()) {
            for (QueueEntry entry : owner.entries.values()) {
                Lock lock = entry.lock;
                if (lock.round != round) {
                    lock.round = round;
                    lock.simulatedFree = lock.free;
                    lock.stuck = lock.first();
                    lock.seen = null;
                    lock.searched = null;
                    reached.add(lock);
                    lock.holds.values().forEach(hold -> visit(hold.owner));
                }
                // Entries behind all owners that were visited do not matter.
                QueueEntry seen = lock.seen;
                while (seen != entry && (seen == null || seen.id < entry.id)) {
                    QueueEntry next = seen == null ? lock.first() : seen.behind();
                    seen = Objects.requireNonNull(next, "an entry is in the queue of its lock");
                    visit(seen.owner);
                }
                lock.seen = seen;
            }
        }
    }

    private void visit(OwnerState owner) {
        if (owner.round != round) {
            owner.round = round;
            owner.ungranted = owner.entries.size();
            toVisit.add(owner);
            if (owner.ungranted == 0) {
                finished.add(owner);
            }
        }
    }

    private boolean reduce(OwnerState arrival) {
        freed.addAll(reached);
        while (true) {
            for (Lock lock = freed.poll(); lock != null; lock = freed.poll()) {
                moveOn(lock);
            }
            if (arrival.ungranted == 0) {
                return true;
            }
            OwnerState owner = finished.poll();
            if (owner == null) {
                return false;
            }
            giveBack(owner);
        }
    }

    private void moveOn(Lock lock) {
        QueueEntry end = lock.seen == null ? null : lock.seen.behind();
        while (lock.stuck != end && lock.stuck != null && lock.stuck.permits <= lock.simulatedFree) {
            QueueEntry reachedNow = lock.stuck;
            lock.simulatedFree -= reachedNow.permits;
            lock.stuck = reachedNow.behind();
            if (--reachedNow.owner.ungranted == 0) {
                finished.add(reachedNow.owner);
            }
        }
    }

    private void giveBack(OwnerState owner) {
        for (Hold hold : owner.holds.values()) {
            back(hold.lock, hold.permits);
        }
        for (QueueEntry entry : owner.entries.values()) {
            back(entry.lock, entry.permits);
        }
    }

    private void back(Lock lock, int permits) {
        if (lock.round == round) {
            lock.simulatedFree += permits;
            freed.add(lock);
        }
    }

    /** Searches breadth first from the arrival back to itself, over owners that never finish. */
    private List<LockReply.Step> shortest(OwnerState arrival) {
        TreeMap<LockOwner, Edge> edges = new TreeMap<>();
        ArrayDeque<OwnerState> next = new ArrayDeque<>();
        next.add(arrival);
        for (OwnerState owner = next.poll(); owner != null; owner = next.poll()) {
            for (QueueEntry entry : owner.entries.values()) {
                for (OwnerState other : newInTheWayOf(entry)) {
                    if (other.ungranted == 0 || edges.containsKey(other.id)) {
                        continue;
                    }
                    edges.put(other.id, new Edge(owner, entry));
                    if (other == arrival) {
                        return steps(arrival, edges);
                    }
                    next.add(other);
                }
            }
        }
        throw new IllegalStateException("a deadlock without a cycle through " + arrival.id);
    }

    private record Edge(OwnerState from, QueueEntry over) {}

    /**
     * The owners that hold the lock or are before {@code entry} in its queue, without those that an earlier call has
     * returned; none if the entry is granted in the end. Each queue is read once, however many owners wait in it.
     */
    private static List<OwnerState> newInTheWayOf(QueueEntry entry) {
        Lock lock = entry.lock;
        if (lock.stuck == null || entry.id < lock.stuck.id) {
            return List.of();
        }
        List<OwnerState> others = new ArrayList<>();
        QueueEntry ahead = lock.searched;
        if (ahead == null) {
            lock.holds.values().forEach(hold -> others.add(hold.owner));
            ahead = lock.first();
        }
        while (ahead != null && ahead.id < entry.id) {
            others.add(ahead.owner);
            ahead = ahead.behind();
        }
        lock.searched = ahead;
        return others;
    }

    private static List<LockReply.Step> steps(OwnerState arrival, TreeMap<LockOwner, Edge> edges) {
        List<LockReply.Step> steps = new ArrayList<>();
        OwnerState at = arrival;
        do {
            Edge edge = Objects.requireNonNull(edges.get(at.id), "every visited owner has an edge");
            steps.add(new LockReply.Step(edge.from().id, edge.over().lock.name));
            at = edge.from();
        } while (at != arrival);
        Collections.reverse(steps);
        return steps.size() <= MAX_STEPS ? steps : List.copyOf(steps.subList(0, MAX_STEPS));
    }
}
