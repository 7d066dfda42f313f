package io.concordat.services.lock;

import io.concordat.client.internal.Futures;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.OwnedThreads;
import io.concordat.runtime.internal.Uninterruptibly;
import io.concordat.text.internal.Logs;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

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
    private static final Logger LOG = Logs.of(Election.class);
    private static final long MIN_PAUSE_MILLIS = 100;
    private static final long MAX_PAUSE_MILLIS = 5_000;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final LockClient locks;
    private final String name;
    private final Task task;
    private final Thread thread;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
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
        this.thread = new OwnedThreads().create("election-" + name, this::run);
    }

    /**
     * Becomes a candidate for {@code name}, the lock {@code election/name}. The caller closes {@code locks}, which
     * ends the election too.
     */
    public static Election join(LockClient locks, String name, Task task) {
        Election election = new Election(locks, name, Objects.requireNonNull(task));
        locks.children().add(election::leave, election.ended);
        election.thread.start();
        return election;
    }

    /** Whether this process leads now. */
    public boolean leads() {
        HeldLock current = leadership;
        return current != null && current.isHeld();
    }

    private void run() {
        long pause = MIN_PAUSE_MILLIS;
        while (closed.getCount() > 0) {
            try {
                lead(locks.acquireInterruptibly(
                        LockRequest.exclusive("election/" + name).as(locks.newOwner())));
                pause = MIN_PAUSE_MILLIS;
            } catch (InterruptedException e) {
                LOG.debug("election {}: the candidacy has ended", name);
            } catch (LockFailedException e) {
                pause = pauseAfter(e, pause);
            }
            // An interrupt that the task has left behind must not cut the pause short.
            Thread.interrupted();
            pause(pause);
        }
        ended.complete(null);
    }

    /** Even a refused candidate tries again, so that it needs no restart once it has been given the right. */
    private long pauseAfter(LockFailedException failure, long lastPause) {
        if (LockFailedException.isLasting(failure)) {
            LOG.error(
                    "election {}: the cluster refuses this candidate ({}). It cannot lead until that is corrected.",
                    name,
                    failure.getMessage());
            return MAX_PAUSE_MILLIS;
        }
        long pause = Math.min(MAX_PAUSE_MILLIS, 2 * lastPause);
        if (!locks.isClosed()) {
            LOG.warn("election {}: cannot become a candidate, next try in {} ms", name, pause, failure);
        }
        return pause;
    }

    private void lead(HeldLock held) {
        try (held) {
            leadership = held;
            held.onLost(() -> interrupt(held));
            if (closed.getCount() > 0) {
                task.lead(held);
            }
        } catch (InterruptedException e) {
            LOG.info("election {}: this process no longer leads", name);
        } catch (Throwable e) {
            // An error too: otherwise this process would never be a candidate again.
            LOG.error("election {}: the task of the leader has failed; another candidate takes over", name, e);
        } finally {
            synchronized (this) {
                leadership = null;
            }
        }
    }

    /** A late report of a loss must not interrupt the next leadership. */
    private synchronized void interrupt(HeldLock lost) {
        if (lost.equals(leadership)) {
            thread.interrupt();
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

    /**
     * Leaves the election. {@link HeldLock#isHeld} is false at once, and the task is interrupted. The next candidate is
     * elected when the task has ended, or after 10 seconds. Waits for that, unless the task itself calls it.
     */
    @Override
    public void close() {
        CompletableFuture<Void> left = leave();
        if (!thread.equals(Thread.currentThread())) {
            Futures.await(left, CLOSE_TIMEOUT);
            Uninterruptibly.join(Duration.ofMillis(MIN_PAUSE_MILLIS), thread);
        }
    }

    private synchronized CompletableFuture<Void> leave() {
        if (closed.getCount() == 0) {
            return ended;
        }
        closed.countDown();
        HeldLock held = leadership;
        if (held != null) {
            held.resign();
            Loop.Timer timer = locks.context().schedule(CLOSE_TIMEOUT.toNanos(), () -> {
                LOG.warn(
                        "election {}: the task still runs {} after close; another candidate takes over",
                        name,
                        CLOSE_TIMEOUT);
                held.revoke();
                ended.complete(null);
            });
            Futures.whenDone(ended, timer::cancel);
        }
        thread.interrupt();
        return ended;
    }
}
