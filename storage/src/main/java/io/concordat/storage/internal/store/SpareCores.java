package io.concordat.storage.internal.store;

import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The threads that help all stores of the process. A task is dropped if they are busy, and idle threads end. */
final class SpareCores {
    private static final int THREADS = Math.min(8, Runtime.getRuntime().availableProcessors() - 1);

    private static final Executor IF_IDLE = THREADS == 0
            ? task -> {}
            : new ThreadPoolExecutor(
                    0,
                    THREADS,
                    1,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    SpareCores::thread,
                    new ThreadPoolExecutor.DiscardPolicy());

    private SpareCores() {}

    static void offer(Runnable help) {
        try {
            IF_IDLE.execute(help);
        } catch (OutOfMemoryError noThread) {
            // The process has reached its limit of threads. The caller does the work itself.
        }
    }

    private static Thread thread(Runnable task) {
        // It serves other groups too, so it inherits no thread-local value of the command that has started it.
        Thread thread = new Thread(null, task, "concordat-store-hashing", 0, false);
        thread.setDaemon(true);
        return thread;
    }
}
