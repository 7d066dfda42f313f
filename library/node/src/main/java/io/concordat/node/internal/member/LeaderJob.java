package io.concordat.node.internal.member;

import io.concordat.api.LeaderTask;
import io.concordat.api.internal.FailedAfterProgress;
import io.concordat.node.internal.process.NodeShutdown;
import io.concordat.text.internal.Logs;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs one task for one group, once in each tenure. The next tenure is claimed only when the last run has returned, so
 * runs never overlap, and each has a new fence. There is a thread only while the task runs. Thread-safe.
 */
final class LeaderJob {
    private static final Logger LOG = Logs.of(LeaderJob.class);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final int MOST_DOUBLINGS = 5;
    private static final Duration REMINDER = Duration.ofSeconds(10);

    /** After a run of this length, the pauses begin anew. A task that fails so slowly cannot flood anything. */
    private static final Duration STEADY_RUN = Duration.ofSeconds(10);

    private final String group;
    private final LeaderTask task;
    private final Host host;

    /** A loop of the node starts the threads, and must not pass on its own class loader. */
    private final @Nullable ClassLoader loader;

    // Guarded by this.
    private @Nullable Run current;
    private boolean stopped;
    private int failures;
    private volatile Runnable afterLastRun = () -> {};

    /** What a job needs from its node. */
    interface Host {
        /** See {@link io.concordat.engine.internal.host.ReplicaHost#claimLeadership}. */
        AutoCloseable claim(LongConsumer began, Runnable ended);

        void countFailure();

        long nanoTime();

        /** Closing the result cancels the task. */
        AutoCloseable later(Duration delay, Runnable task);
    }

    /** One claim, and the run of the task in its tenure. */
    private static final class Run {
        @Nullable
        AutoCloseable claim;

        /** The reminder, or the pause after a failure. While pending, it keeps the group's state in the heap. */
        @Nullable
        AutoCloseable timer;

        /** Null before and after the task runs. */
        @Nullable
        Thread thread;

        long beganNanos;
        boolean over;
    }

    LeaderJob(String group, LeaderTask task, @Nullable ClassLoader loader, Host host) {
        this.group = group;
        this.task = task;
        this.loader = loader;
        this.host = host;
    }

    synchronized void start() {
        claimAfter(null);
    }

    private synchronized void claimAfter(@Nullable Run last) {
        if (last != null) {
            NodeShutdown.closeEach(last.timer);
        }
        if (stopped || current != last) {
            return;
        }
        if (last != null) {
            NodeShutdown.closeEach(last.claim);
        }
        Run next = new Run();
        current = next;
        next.claim = host.claim(fence -> began(next, fence), () -> ended(next));
    }

    private synchronized void began(Run run, long fence) {
        if (!run.over) {
            Thread thread = new Thread(null, () -> work(run, fence), "concordat-leading-" + group, 0, false);
            thread.setDaemon(true);
            thread.setContextClassLoader(loader);
            run.thread = thread;
            run.beganNanos = host.nanoTime();
            thread.start();
        }
    }

    private void work(Run run, long fence) {
        Throwable thrown = null;
        try {
            task.run(fence);
        } catch (Throwable e) {
            thrown = e;
        }
        Duration pause = finished(run, thrown);
        if (pause != null) {
            LOG.error(
                    "group {}: the leader's task has thrown an exception. It starts again in {} s.",
                    group,
                    pause.toSeconds(),
                    thrown);
        } else if (thrown != null) {
            LOG.debug("group {}: the leader's task has ended with an exception after its interrupt", group, thrown);
        }
        afterLastRun.run();
    }

    /** Returns the pause after which a task that has failed runs again; else null. */
    private synchronized @Nullable Duration finished(Run run, @Nullable Throwable thrown) {
        run.thread = null;
        notifyAll();
        if (thrown != null && !run.over) {
            host.countFailure();
            if (thrown instanceof FailedAfterProgress || host.nanoTime() - run.beganNanos >= STEADY_RUN.toNanos()) {
                failures = 0;
            }
            Duration pause = FIRST_PAUSE.multipliedBy(1L << Math.min(failures++, MOST_DOUBLINGS));
            run.timer = host.later(pause, () -> claimAfter(run));
            return pause;
        }
        failures = 0;
        if (run.over) {
            claimAfter(run);
        }
        return null;
    }

    private synchronized void ended(Run run) {
        if (run.over) {
            return;
        }
        run.over = true;
        Thread thread = run.thread;
        if (thread == null) {
            claimAfter(run);
        } else if (thread != Thread.currentThread() || !stopped) {
            thread.interrupt();
            run.timer = host.later(REMINDER, () -> remind(run));
        }
    }

    /** A library that the task calls may have swallowed the interrupt. */
    private synchronized void remind(Run run) {
        Thread thread = run.thread;
        if (thread != null) {
            LOG.warn(
                    "group {}: the leader's task goes on after its interrupt, while another member may run it too. It"
                            + " is interrupted again, and does not start anew here until it returns. It is at {}",
                    group,
                    Arrays.toString(thread.getStackTrace()));
            thread.interrupt();
            run.timer = host.later(REMINDER, () -> remind(run));
        }
    }

    /** Interrupts the task, unless the task itself calls this. It never starts again. */
    synchronized void stop() {
        stopped = true;
        Run run = current;
        if (run != null) {
            NodeShutdown.closeEach(run.claim);
            ended(run);
        }
    }

    /**
     * As {@link #stop}, and returns whether the task has returned. If not, its thread runs {@code then} when it has,
     * without the lock of this job.
     */
    synchronized boolean retire(Runnable then) {
        if (!stopped) {
            stop();
        }
        if (current == null || current.thread == null) {
            return true;
        }
        afterLastRun = then;
        return false;
    }

    /** Waits until the task has returned, at most until {@code deadline} of {@link System#nanoTime}. */
    synchronized boolean awaitEnd(long deadline) throws InterruptedException {
        Run run = current;
        while (run != null && run.thread != null && run.thread != Thread.currentThread()) {
            long left = deadline - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return true;
    }
}
