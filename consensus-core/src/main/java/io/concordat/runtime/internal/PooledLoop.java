package io.concordat.runtime.internal;

import io.concordat.runtime.HostRuntime.Loop;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A loop that has a thread only while it has tasks. Thread-safe. */
public final class PooledLoop implements Loop {
    private final Executor threads;
    private final Loop timers;
    private final Consumer<Throwable> failures;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unfinished = new AtomicInteger();

    /**
     * Starts nothing.
     *
     * @param threads must start a thread when none is free, because tasks may block
     * @param timers only waits; the tasks run here
     */
    public PooledLoop(Executor threads, Loop timers, Consumer<Throwable> failures) {
        this.threads = threads;
        this.timers = timers;
        this.failures = failures;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        if (unfinished.getAndIncrement() == 0) {
            startThread();
        }
    }

    @Override
    public boolean tryHere(Runnable task) {
        if (!unfinished.compareAndSet(0, 1)) {
            return false;
        }
        try {
            task.run();
            return true;
        } finally {
            if (unfinished.decrementAndGet() != 0) {
                startThread();
            }
        }
    }

    private void startThread() {
        try {
            threads.execute(this::runAll);
        } catch (RejectedExecutionException closed) {
            // As in any loop of a closed runtime, the task is dropped.
            tasks.clear();
        }
    }

    private void runAll() {
        do {
            // An interrupt was meant for an earlier task, and would close the files of this one.
            Thread.interrupted();
            try {
                tasks.remove().run();
            } catch (Throwable e) {
                failures.accept(e);
            }
        } while (unfinished.decrementAndGet() != 0);
    }

    @Override
    public Timer schedule(long delayNanos, Runnable task) {
        AtomicBoolean cancelled = new AtomicBoolean();
        Timer waiting = timers.schedule(
                delayNanos,
                () -> execute(() -> {
                    if (!cancelled.get()) {
                        task.run();
                    }
                }));
        return () -> {
            cancelled.set(true);
            waiting.cancel();
        };
    }
}
