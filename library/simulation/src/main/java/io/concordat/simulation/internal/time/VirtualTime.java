package io.concordat.simulation.internal.time;

import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.time.Incarnation.Crashed;
import java.util.Locale;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The schedule of a simulation. Tasks run by time, and tasks of equal times in the order in which they were scheduled,
 * so that a seed repeats itself exactly. One thread.
 */
public final class VirtualTime {
    private final PriorityQueue<Task> tasks = new PriorityQueue<>(1_024);
    private final Observer observer;
    private long now;
    private long sequence;
    private long events;
    private long hash;

    /** Receives what the schedule does. */
    public interface Observer {
        /** A task is about to run. */
        default void running(@Nullable Incarnation owner, Activity activity) {}

        /** A task has thrown, although its incarnation has not ended: this is always a defect. */
        void threw(@Nullable Incarnation owner, Throwable thrown);
    }

    public VirtualTime(Observer observer) {
        this.observer = observer;
    }

    /** Nanoseconds since the simulation began. */
    public long now() {
        return now;
    }

    /** Tasks run so far. */
    public long events() {
        return events;
    }

    /** A hash of everything that happened: which task ran when, and every {@link #fold folded} fact. */
    public long traceHash() {
        return hash;
    }

    /** Adds a fact to the trace hash. */
    public void fold(long fact) {
        hash = SeededRandom.mix(hash + 0x9E3779B97F4A7C15L ^ fact);
    }

    /** Runs {@code body} at {@code time} (now at the earliest), unless {@code owner} has ended by then. */
    public Task at(long time, @Nullable Incarnation owner, Activity activity, Runnable body) {
        Task task = new Task(owner, activity, body);
        schedule(task, Math.max(time, now));
        return task;
    }

    /** As {@link #at}, {@code delay} nanoseconds from now. */
    public Task after(long delay, @Nullable Incarnation owner, Activity activity, Runnable body) {
        return at(now + delay, owner, activity, body);
    }

    private void schedule(Task task, long time) {
        task.time = time;
        task.sequence = sequence++;
        tasks.add(task);
    }

    /** Runs every task up to {@code time}, which is the time afterwards. */
    public void runUntil(long time) {
        Task next = tasks.peek();
        while (next != null && next.time <= time) {
            tasks.remove();
            now = next.time;
            run(next);
            next = tasks.peek();
        }
        now = Math.max(now, time);
    }

    private void run(Task task) {
        Runnable body = task.body;
        Incarnation owner = task.owner;
        if (body == null || (owner != null && !owner.alive())) {
            return;
        }
        if (owner != null && owner.frozenUntil() > now) {
            schedule(task, owner.frozenUntil());
            return;
        }
        task.body = null;
        events++;
        fold(now * 31 + task.activity.ordinal() + (owner == null ? 0 : owner.process() * 1_000_003L));
        observer.running(owner, task.activity);
        try {
            body.run();
        } catch (Crashed e) {
            // The incarnation has ended inside its own step. The fault that ended it has scheduled what follows.
            fold(0xDEAD);
        } catch (Throwable thrown) {
            if (owner == null || owner.alive()) {
                observer.threw(owner, thrown);
            }
        }
    }

    /** The kind of a task, for traces. The order of the constants is part of the trace hash. */
    public enum Activity {
        LOOP,
        TIMER,
        POOL,
        CONNECT,
        DELIVER,
        CLIENT,
        DISK,
        FAULT,
        WORKLOAD,
        CONTROL,
        CPU;

        private final String word = name().toLowerCase(Locale.ROOT);

        public String word() {
            return word;
        }
    }

    /** One entry of the schedule. */
    public static final class Task implements Loop.Timer, Comparable<Task> {
        private final @Nullable Incarnation owner;
        private final Activity activity;
        private @Nullable Runnable body;
        private long time;
        private long sequence;

        private Task(@Nullable Incarnation owner, Activity activity, Runnable body) {
            this.owner = owner;
            this.activity = activity;
            this.body = body;
        }

        @Override
        public void cancel() {
            body = null;
        }

        @Override
        public int compareTo(Task other) {
            return time != other.time ? Long.compare(time, other.time) : Long.compare(sequence, other.sequence);
        }
    }
}
