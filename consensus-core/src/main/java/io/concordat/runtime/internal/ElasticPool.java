package io.concordat.runtime.internal;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Threads for users' code: as many as its calls block, and few while they are quick. Thread-safe. */
public final class ElasticPool implements Executor {
    private final ExecutorService threads;
    private final CallbackRelay relay;

    /** A thread ends when it has had no task for {@code idle}. */
    public ElasticPool(ThreadFactory factory, Duration idle) {
        threads = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                idle.toNanos(),
                TimeUnit.NANOSECONDS,
                new SynchronousQueue<>(),
                factory,
                // Tasks that were taken before the shutdown may still need further threads.
                (task, closed) -> factory.newThread(task).start());
        relay = new CallbackRelay(threads);
    }

    @Override
    public void execute(Runnable task) {
        if (threads.isShutdown()) {
            throw new RejectedExecutionException("the client or node is closed");
        }
        relay.execute(task);
    }

    /** Earlier tasks still run. */
    public void shutdown() {
        threads.shutdown();
    }
}
