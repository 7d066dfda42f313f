package io.concordat.runtime.internal;

import io.concordat.platform.internal.Providers;
import io.concordat.text.internal.ControlCharacters;
import io.concordat.text.internal.Logs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/** Creates the daemon threads of one component, so that its {@code close} can wait for their end. Thread-safe. */
public final class OwnedThreads {
    private static final Logger LOG = Logs.of(OwnedThreads.class);
    private static final Duration AFTER_INTERRUPT = Duration.ofSeconds(1);

    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final ClassLoader loader = Providers.programLoader();

    /** The thread inherits no thread-local values: those of one request must not live as long as a node. */
    public Thread create(String name, Runnable task) {
        // Layouts print the name, which may hold that of an election.
        return adopt(new Thread(null, task, ControlCharacters.escape(name), 0, false));
    }

    /** Names its threads {@code prefix-1}, {@code prefix-2} and so on. */
    public ThreadFactory factory(String prefix) {
        AtomicInteger count = new AtomicInteger();
        return task -> create(prefix + "-" + count.incrementAndGet(), task);
    }

    /** Takes over a thread that has not started. */
    public Thread adopt(Thread thread) {
        threads.removeIf(old -> old.getState() == Thread.State.TERMINATED);
        thread.setDaemon(true);
        thread.setContextClassLoader(loader);
        threads.add(thread);
        return thread;
    }

    public boolean ownsCurrentThread() {
        return threads.contains(Thread.currentThread());
    }

    /** Waits for all threads but the caller's. One that still runs after {@code limit} is interrupted. */
    public void awaitEnd(Duration limit) {
        running(limit).forEach(Thread::interrupt);
        for (Thread thread : running(AFTER_INTERRUPT)) {
            Exception where = new Exception("the stack of " + thread.getName());
            where.setStackTrace(thread.getStackTrace());
            LOG.warn("Thread {} ignores interrupts. It ends when its call returns.", thread.getName(), where);
        }
    }

    /** Waits for all threads but the caller's, and returns those that have not ended within {@code limit}. */
    public List<Thread> running(Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        List<Thread> running = new ArrayList<>();
        for (Thread thread : threads) {
            if (thread != Thread.currentThread()
                    && !Uninterruptibly.join(Duration.ofNanos(deadline - System.nanoTime()), thread)) {
                running.add(thread);
            }
        }
        return running;
    }
}
