package io.concordat.simulation.internal.cpu;

import io.concordat.simulation.internal.time.VirtualTime;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Cores that all busy threads share equally, as with very short time slices (processor sharing). So a long task slows
 * other threads down, but does not block them.
 */
public final class Cores {
    private final VirtualTime time;
    private final int count;
    private final PriorityQueue<Job> jobs =
            new PriorityQueue<>(Comparator.comparingLong(Job::doneAt).thenComparingLong(Job::number));

    /** The nanoseconds of a core that a thread would have got if it had always been busy. */
    private long share;

    private long idleNanos;
    private long updatedAt;
    private long begun;
    private VirtualTime.@Nullable Task next;

    /** @param doneAt in terms of {@link #share} */
    private record Job(long doneAt, long number, Runnable done) {}

    public Cores(VirtualTime time, int count) {
        this.time = time;
        this.count = count;
    }

    /** Runs {@code done} when one thread has had a core for {@code nanos}. */
    void spend(long nanos, Runnable done) {
        update();
        jobs.add(new Job(share + nanos, begun++, done));
        awaitNext();
    }

    /** For how long at least one core has had no work. */
    long idleNanos() {
        return idleNanos + (jobs.size() < count ? time.now() - updatedAt : 0);
    }

    private void update() {
        idleNanos = idleNanos();
        share += (time.now() - updatedAt) * count / Math.max(count, jobs.size());
        updatedAt = time.now();
    }

    private void awaitNext() {
        if (next != null) {
            next.cancel();
        }
        Job first = jobs.peek();
        if (first != null) {
            long nanos = ((first.doneAt - share) * Math.max(count, jobs.size()) + count - 1) / count;
            next = time.after(nanos, null, Activity.CPU, this::finishFirst);
        }
    }

    private void finishFirst() {
        update();
        Job first = jobs.remove();
        awaitNext();
        first.done.run();
    }
}
