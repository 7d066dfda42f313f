package io.concordat.services.lock;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses one of several processes, for work that must run once: a scheduler, the owner of a shard.
 *
 * <pre>{@code
 * Election election = Election.join(locks, "cron", leadership -> {
 *     while (leadership.isHeld()) {
 *         runDueJobs(leadership.fence());
 *     }
 * });
 * }</pre>
 *
 * <p>It is a lock with a loop around it. The candidate waits in the lock's fair queue. Once elected, it runs the task
 * on a thread of its own. When the leadership is lost the thread is interrupted, before another candidate can be
 * elected. When the task returns or fails, the candidate goes to the end of the queue. A process that was paused may
 * notice the loss late, so pass {@link HeldLock#fence()} to the resources that the task changes.
 */
public final class Election implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Election.class);
    private static final long MIN_PAUSE_MILLIS = 100;
    private static final long MAX_PAUSE_MILLIS = 5_000;

    private final LockClient locks;
    private final String name;
    private final Task task;
    private final Thread thread;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable CompletableFuture<HeldLock> candidacy;
    private volatile @Nullable HeldLock leadership;

    /** What the elected process does. */
    @FunctionalInterface
    public interface Task {
        /** Returns when the work is done or {@link HeldLock#isHeld} is false. An exception is logged. */
        void lead(HeldLock leadership) throws Exception;
    }

    private Election(LockClient locks, String name, Task task) {
        this.locks = locks;
        this.name = name;
        this.task = task;
        this.thread = new Thread(this::run, "election-" + name);
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Becomes a candidate for {@code name}, the lock {@code election/name}. The caller closes {@code locks}.
     */
    public static Election join(LockClient locks, String name, Task task) {
        return new Election(locks, name, task);
    }

    /** Whether this process leads now. */
    public boolean leads() {
        HeldLock current = leadership;
        return current != null && current.isHeld();
    }

    private void run() {
        long pause = MIN_PAUSE_MILLIS;
        while (closed.getCount() > 0) {
            CompletableFuture<HeldLock> waiting = locks.acquireAsync(LockRequest.exclusive("election/" + name));
            candidacy = waiting;
            try {
                lead(waiting.get());
                pause = MIN_PAUSE_MILLIS;
            } catch (InterruptedException | CancellationException e) {
                LOG.debug("election {}: the candidacy has ended", name);
            } catch (ExecutionException e) {
                LOG.warn("election {}: cannot become a candidate, next try in {} ms", name, pause, e.getCause());
                pause = Math.min(MAX_PAUSE_MILLIS, 2 * pause);
            } finally {
                waiting.cancel(false);
            }
            pause(pause);
        }
    }

    private void lead(HeldLock held) {
        try (held) {
            leadership = held;
            held.onLost(thread::interrupt);
            if (closed.getCount() > 0) {
                task.lead(held);
            }
        } catch (InterruptedException e) {
            LOG.info("election {}: this process no longer leads", name);
        } catch (Throwable e) {
            // An error too: otherwise this process would never be a candidate again.
            LOG.error("election {}: the task of the leader has failed; another candidate takes over", name, e);
        } finally {
            leadership = null;
        }
    }

    /** Between two candidacies, so that a task that fails at once does not load the cluster. */
    private void pause(long millis) {
        try {
            boolean unused = closed.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            LOG.debug("election {}: interrupted between two candidacies", name);
        }
    }

    /** Leaves the election: interrupts the task, waits up to 10 seconds for its end, and gives the leadership back. */
    @Override
    public void close() {
        closed.countDown();
        CompletableFuture<HeldLock> waiting = candidacy;
        if (waiting != null) {
            waiting.cancel(false);
        }
        thread.interrupt();
        try {
            thread.join(Duration.ofSeconds(10).toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
