package io.concordat.services.lock.state;

import io.concordat.bytes.Bytes;
import io.concordat.services.lock.LockMessages.LockNeed;
import io.concordat.services.lock.LockMessages.LockOwner;
import java.util.Arrays;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A lock in use, with its holders and one queue of waiters: first come, first served, whatever they need. */
public final class Lock {
    public final Bytes name;
    /** As in {@link LockNeed}. */
    final int of;

    public final TreeMap<LockOwner, Hold> holds = new TreeMap<>();
    /** By {@link QueueEntry#id}. */
    final TreeMap<Long, QueueEntry> queue = new TreeMap<>();

    int free;
    int waiting;

    /** This and the next fields belong to {@link DeadlockDetector} and are valid only in its current round. */
    long round;

    int simulatedFree;

    @Nullable
    QueueEntry seen;

    @Nullable
    QueueEntry stuck;
    /** Where the search for a cycle continues in the queue; null before it has come to this lock. */
    @Nullable
    QueueEntry searched;

    Lock(Bytes name, int of) {
        this.name = name;
        this.of = of;
        this.free = of == 0 ? LockNeed.ALL : of;
    }

    /** The first entry of the queue. */
    @Nullable
    QueueEntry first() {
        return behind(0);
    }

    private @Nullable QueueEntry behind(long id) {
        var next = queue.higherEntry(id);
        return next == null ? null : next.getValue();
    }

    /** A hold or a waiter with a deadline. They draw their ids from one counter, so (deadline, id) orders them all. */
    public abstract static class Timed implements Comparable<Timed> {
        public final long id;
        /** {@link Long#MAX_VALUE} for none. Only {@link LockTable} changes it, which has all deadlines in order. */
        long deadline = Long.MAX_VALUE;

        Timed(long id) {
            this.id = id;
        }

        @Override
        public final int compareTo(Timed other) {
            int byDeadline = Long.compare(deadline, other.deadline);
            return byDeadline != 0 ? byDeadline : Long.compare(id, other.id);
        }

        @Override
        public final boolean equals(Object other) {
            return this == other;
        }

        @Override
        public final int hashCode() {
            return Long.hashCode(id);
        }
    }

    /** One owner holds one lock, once or several times. The id is the fence. */
    public static final class Hold extends Timed {
        final Lock lock;
        final OwnerState owner;
        final int permits;
        final long since;
        /** The numbers of the acquisitions, in their order; 0 for one without a number. */
        long[] acquisitions = {};

        long timeToLive;

        Hold(long fence, Lock lock, OwnerState owner, int permits, long since) {
            super(fence);
            this.lock = lock;
            this.owner = owner;
            this.permits = permits;
            this.since = since;
        }

        int levels() {
            return acquisitions.length;
        }

        void add(long acquisition) {
            acquisitions = Arrays.copyOf(acquisitions, acquisitions.length + 1);
            acquisitions[acquisitions.length - 1] = acquisition;
        }

        /** Removes this acquisition, or the last one for 0. Returns whether there was one. */
        boolean remove(long acquisition) {
            int last = acquisitions.length - 1;
            int at = last;
            while (acquisition != 0 && at >= 0 && acquisitions[at] != acquisition) {
                at--;
            }
            if (at < 0) {
                return false;
            }
            System.arraycopy(acquisitions, at + 1, acquisitions, at, last - at);
            acquisitions = Arrays.copyOf(acquisitions, last);
            return true;
        }
    }

    /**
     * The entry of one owner in the queue of one lock. All its acquisitions that wait there share it and are granted
     * together. The entry remains when the acquisition that opened it leaves. Otherwise the others would fall behind
     * owners that wait for them, which is a deadlock without an arrival.
     */
    public static final class QueueEntry {
        final Lock lock;
        final OwnerState owner;
        /** The ticket that opened it. Queues are in this order. */
        final long id;

        public final TreeMap<Long, Waiter> waiters = new TreeMap<>();
        int permits;

        QueueEntry(Lock lock, OwnerState owner, long id) {
            this.lock = lock;
            this.owner = owner;
            this.id = id;
        }

        @Nullable
        QueueEntry behind() {
            return lock.behind(id);
        }

        void add(Waiter waiter) {
            waiters.put(waiter.id, waiter);
            permits = Math.max(permits, waiter.wait.permits());
        }

        void remove(Waiter waiter) {
            waiters.remove(waiter.id);
            permits = 0;
            for (Waiter left : waiters.values()) {
                permits = Math.max(permits, left.wait.permits());
            }
        }
    }

    /**
     * @param asker the session that gets the answer, which may act for the session of the owner
     * @param client its key
     */
    public record Wait(Bytes asker, Bytes client, int permits, long timeToLive, long since, long acquisition) {}

    /** An acquisition that was not granted at once. The id is its ticket. */
    public static final class Waiter extends Timed {
        final QueueEntry entry;
        public final Wait wait;

        Waiter(long ticket, QueueEntry entry, Wait wait) {
            super(ticket);
            this.entry = entry;
            this.wait = wait;
        }
    }

    /** What one owner holds and waits for. */
    public static final class OwnerState {
        final LockOwner id;
        final TreeMap<Bytes, Hold> holds = new TreeMap<>();
        public final TreeMap<Bytes, QueueEntry> entries = new TreeMap<>();

        /** This and the next field belong to {@link DeadlockDetector}. */
        long round;

        int ungranted;

        OwnerState(LockOwner id) {
            this.id = id;
        }

        /** Whether another owner may wait for this one. */
        boolean inTheWay() {
            return holds.values().stream().anyMatch(hold -> !hold.lock.queue.isEmpty())
                    || entries.values().stream().anyMatch(entry -> entry.behind() != null);
        }
    }
}
