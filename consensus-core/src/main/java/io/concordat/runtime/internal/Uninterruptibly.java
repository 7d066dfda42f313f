package io.concordat.runtime.internal;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Work that must finish in an interrupted thread, such as closing. The caller keeps its interrupt flag. */
public final class Uninterruptibly {
    private Uninterruptibly() {}

    /** Waits like {@link java.util.concurrent.CountDownLatch#await(long, TimeUnit)}. */
    @FunctionalInterface
    public interface TimedWait {
        boolean await(long time, TimeUnit unit) throws InterruptedException;
    }

    /** Returns false if {@code limit} has passed first. */
    public static boolean await(Duration limit, TimedWait wait) {
        long deadline = System.nanoTime() + limit.toNanos();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return wait.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Work that opens its own channels, and may be repeated. */
    @FunctionalInterface
    public interface FileWork {
        void run() throws IOException;
    }

    /** An interrupt closes a channel in use, and callers would take that failure for a damaged file or disk. */
    public static void onFiles(FileWork work) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            work.run();
        } catch (ClosedByInterruptException e) {
            interrupted |= Thread.interrupted();
            work.run();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns whether {@code thread} has ended within {@code limit}. */
    public static boolean join(Duration limit, Thread thread) {
        return await(limit, (time, unit) -> {
            unit.timedJoin(thread, time);
            return !thread.isAlive();
        });
    }
}
