package io.concordat.engine.internal.replica;

import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.HostRuntime.RandomSource;
import java.util.concurrent.Executor;

/** Counts the tasks that are waiting or running in another runtime, so that a test can wait until none is left. */
final class CountingRuntime implements HostRuntime {
    private final HostRuntime inner;
    private int unfinished;

    CountingRuntime(HostRuntime inner) {
        this.inner = inner;
    }

    /** Returns at a moment at which no task was waiting or running; timers do not count until they fire. */
    synchronized void awaitQuiet() {
        long deadline = System.nanoTime() + 20_000_000_000L;
        try {
            while (unfinished > 0) {
                long left = (deadline - System.nanoTime()) / 1_000_000;
                if (left <= 0) {
                    throw new AssertionError(unfinished + " tasks did not finish within 20 s");
                }
                wait(left);
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private Runnable counted(Runnable task) {
        synchronized (this) {
            unfinished++;
        }
        return () -> {
            try {
                task.run();
            } finally {
                synchronized (this) {
                    unfinished--;
                    notifyAll();
                }
            }
        };
    }

    @Override
    public Clock clock() {
        return inner.clock();
    }

    @Override
    public RandomSource random() {
        return inner.random();
    }

    @Override
    public Loop newLoop(String name) {
        Loop loop = inner.newLoop(name);
        return new Loop() {
            @Override
            public void execute(Runnable task) {
                loop.execute(counted(task));
            }

            @Override
            public Timer schedule(long delayNanos, Runnable task) {
                return loop.schedule(delayNanos, task);
            }
        };
    }

    @Override
    public Executor pool() {
        return task -> {
            inner.pool().execute(counted(task));
        };
    }

    @Override
    public void close() {
        inner.close();
    }
}
