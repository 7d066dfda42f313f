package io.concordat.runtime.internal;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs callbacks so that one that blocks delays no other, without waking a thread for each. At most one thread is on
 * its way at a time, and it runs all that waits. Before it begins a callback, it calls the next thread for the rest.
 * Thread-safe.
 */
final class CallbackRelay implements Executor {
    private final Executor threads;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean called = new AtomicBoolean();

    /** {@code threads} must start a thread when none is free. */
    CallbackRelay(Executor threads) {
        this.threads = threads;
    }

    @Override
    public void execute(Runnable callback) {
        waiting.add(callback);
        callThread();
    }

    private void callThread() {
        if (called.compareAndSet(false, true)) {
            try {
                threads.execute(this::runWaiting);
            } catch (RuntimeException | Error noThread) {
                called.set(false);
                throw noThread;
            }
        }
    }

    private void runWaiting() {
        // Cleared before polling: a callback that is added after the last poll must call another thread.
        called.set(false);
        for (Runnable callback = waiting.poll(); callback != null; callback = waiting.poll()) {
            // An interrupt that one callback leaves behind is not meant for the next.
            Thread.interrupted();
            try {
                if (!waiting.isEmpty()) {
                    callThread();
                }
            } finally {
                callback.run();
            }
        }
    }
}
