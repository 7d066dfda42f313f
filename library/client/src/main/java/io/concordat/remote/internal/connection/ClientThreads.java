package io.concordat.remote.internal.connection;

import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.internal.ElasticPool;
import io.concordat.runtime.internal.OwnedThreads;
import io.concordat.runtime.internal.ThreadRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** Threads for any number of clients: a few loops that they share, and as many threads as callbacks block. */
final class ClientThreads implements HostRuntime {
    static final int LOOPS = Math.max(1, Math.min(8, Runtime.getRuntime().availableProcessors() / 2));
    /** Long enough for idle threads to end. Callbacks that still run are not awaited: one may be the caller. */
    private static final Duration ENDING = Duration.ofMillis(100);

    private final ThreadRuntime runtime = new ThreadRuntime("client");
    private final List<Loop> loops = new ArrayList<>();
    private final OwnedThreads threads = new OwnedThreads();
    private final ElasticPool callbacks = new ElasticPool(this::callbackThread, Duration.ofSeconds(1));
    private int next;

    private Thread callbackThread(Runnable task) {
        return threads.create("concordat-callback", task);
    }

    Executor callbacks() {
        return callbacks;
    }

    @Override
    public Clock clock() {
        return runtime.clock();
    }

    /** A source for each caller, because sources are not thread-safe. */
    @Override
    public synchronized RandomSource random() {
        return runtime.random().split();
    }

    @Override
    public Loop newLoop(String name) {
        return runtime.newLoop(name);
    }

    @Override
    public synchronized Loop newLastingLoop(String name) {
        if (loops.size() < LOOPS) {
            loops.add(runtime.newLastingLoop(name));
        }
        Loop loop = loops.get(next);
        next = (next + 1) % LOOPS;
        return loop;
    }

    @Override
    public Executor pool() {
        return runtime.pool();
    }

    @Override
    public void close() {
        runtime.close();
        callbacks.shutdown();
        threads.running(ENDING);
    }
}
