package io.concordat.runtime.internal;

import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.text.internal.Logs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The runtime for production: one thread per loop, a small pool for signatures, the system's clock. Thread-safe. */
public final class ThreadRuntime implements HostRuntime {
    /** The clocks of this host. */
    public static final Clock CLOCK = new SystemClock();

    private static final Logger LOG = Logs.of(ThreadRuntime.class);

    /** How long {@link #close} waits before it interrupts a task, such as a state machine that blocks. */
    private static final Duration LAST_TASKS = Duration.ofSeconds(5);

    private static final Duration IDLE_THREAD = Duration.ofSeconds(5);

    /** Enough for idle threads to end. */
    private static final Duration LAST_DETACHED_TASKS = Duration.ofMillis(100);

    private final String name;
    private final OwnedThreads threads = new OwnedThreads();
    private final RandomSource random = SeededRandom.fromEntropy();
    private final Consumer<Throwable> failures;
    private final List<ThreadLoop> loops = new ArrayList<>();
    private final int poolThreads = Runtime.getRuntime().availableProcessors();
    private final ExecutorService pool;
    private final ElasticPool forPooledLoops;
    private final OwnedThreads detachedThreads = new OwnedThreads();
    private final List<ElasticPool> detachedPools = new ArrayList<>();
    private @Nullable Loop timersOfPooledLoops;
    private boolean closed;

    /** {@code name} is the prefix of all thread names, to distinguish several nodes in one JVM. */
    public ThreadRuntime(String name) {
        this(name, e -> LOG.error("{}: a task failed", name, e));
    }

    /** {@code failures} receives the exceptions of tasks, on the thread that ran them. */
    public ThreadRuntime(String name, Consumer<Throwable> failures) {
        this.name = name;
        this.failures = failures;
        pool = Executors.newFixedThreadPool(poolThreads, threads.factory(name + "-pool"));
        forPooledLoops = new ElasticPool(threads.factory(name + "-shared"), IDLE_THREAD);
    }

    @Override
    public Clock clock() {
        return CLOCK;
    }

    @Override
    public RandomSource random() {
        return random;
    }

    @Override
    public Loop newLoop(String loopName) {
        return newLoop(loopName, false);
    }

    @Override
    public Loop newLastingLoop(String loopName) {
        return newLoop(loopName, true);
    }

    @Override
    public Loop newPooledLoop(String loopName) {
        synchronized (loops) {
            if (timersOfPooledLoops == null) {
                timersOfPooledLoops = newLoop("timers");
            }
            return new PooledLoop(forPooledLoops, timersOfPooledLoops, failures);
        }
    }

    @Override
    public Executor newDetachedPool(String poolName) {
        ElasticPool detached = new ElasticPool(detachedThreads.factory(name + "-" + poolName), IDLE_THREAD);
        synchronized (loops) {
            detachedPools.add(detached);
            if (closed) {
                detached.shutdown();
            }
        }
        return detached;
    }

    private Loop newLoop(String loopName, boolean lasting) {
        ThreadLoop loop = new ThreadLoop(name + "-" + loopName, CLOCK, failures, lasting, threads);
        synchronized (loops) {
            loops.add(loop);
            if (closed) {
                loop.close();
            }
        }
        return loop;
    }

    @Override
    public void release(Loop loop) {
        if (loop instanceof ThreadLoop own) {
            synchronized (loops) {
                loops.remove(own);
            }
            own.close();
        }
    }

    @Override
    public Executor pool() {
        return this::runInPool;
    }

    @Override
    public int poolThreads() {
        return poolThreads;
    }

    private void runInPool(Runnable task) {
        pool.execute(() -> {
            try {
                task.run();
            } catch (Throwable e) {
                failures.accept(e);
            }
        });
    }

    /** Whether the caller is a task of this runtime. Such a caller must not wait for other tasks. */
    public boolean runsCurrentThread() {
        synchronized (loops) {
            return threads.ownsCurrentThread() || loops.stream().anyMatch(ThreadLoop::runsCurrentThread);
        }
    }

    /**
     * Runs all submitted tasks and waits for the threads to end, also in an interrupted thread. A task that blocks is
     * interrupted after five seconds. A task that closes its own runtime does not wait. Idempotent.
     */
    @Override
    public void close() {
        List<ThreadLoop> open;
        synchronized (loops) {
            closed = true;
            open = List.copyOf(loops);
            detachedPools.forEach(ElasticPool::shutdown);
        }
        boolean waits = !runsCurrentThread();
        long deadline = System.nanoTime() + LAST_TASKS.toNanos();
        for (ThreadLoop loop : open) {
            loop.close();
            // One after the other: the last tasks of a loop may submit to later loops and to the pool.
            if (waits) {
                Uninterruptibly.join(Duration.ofNanos(deadline - System.nanoTime()), loop.thread);
            }
        }
        forPooledLoops.shutdown();
        pool.shutdown();
        if (waits) {
            threads.awaitEnd(Duration.ofNanos(deadline - System.nanoTime()));
            detachedThreads.running(LAST_DETACHED_TASKS).forEach(Thread::interrupt);
        }
    }

    private static final class SystemClock implements Clock {
        @Override
        public long monotonicNanos() {
            return System.nanoTime();
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }
    }

    /**
     * A loop with its own thread. Submitting costs one queue node, and wakes the thread only if it sleeps. A caller
     * that finds the loop idle may run its task itself; it then owns the loop until the task returns.
     *
     * <p>An exception of a task goes to the handler and does not end the loop.
     */
    public static final class ThreadLoop implements Loop {
        private static final int FEW_TIMERS = 1_024;

        private final MpscQueue<Runnable> tasks = new MpscQueue<>();
        private final PriorityQueue<Pending> timers = new PriorityQueue<>();
        private final Clock clock;
        private final Consumer<Throwable> failures;
        private final Thread thread;
        private final boolean lasting;
        private long timerOrder;
        private int purgeAt = FEW_TIMERS;
        /** True while a thread runs tasks: the loop's own, or that of a caller. Guards all confined state. */
        private final AtomicBoolean busy = new AtomicBoolean();

        /** The caller that runs its own task now. Not volatile: a thread only compares it with itself. */
        private @Nullable Thread caller;

        private volatile boolean waiting;
        private volatile boolean asleep;
        private volatile boolean closing;
        /** The loop's thread has ended or is about to: callers run the tasks that they submit. */
        private volatile boolean outlived;

        /** @param lasting whether tasks submitted after the end are run by their callers instead of being dropped */
        ThreadLoop(String name, Clock clock, Consumer<Throwable> failures, boolean lasting, OwnedThreads threads) {
            this.lasting = lasting;
            this.clock = clock;
            this.failures = failures;
            thread = threads.create(name, this::run);
            thread.start();
        }

        @Override
        public void execute(Runnable task) {
            tasks.offer(task);
            if (outlived) {
                runLateTasks();
            } else if (asleep) {
                LockSupport.unpark(thread);
            }
        }

        @Override
        public void executeHereWhenIdle(Runnable task) {
            // The interrupt is meant for the caller, and would close the files that the task uses.
            if (Thread.currentThread().isInterrupted() || !busy.compareAndSet(false, true)) {
                execute(task);
                return;
            }
            // The queue must be empty, incomplete offers included: earlier tasks of this caller may be behind them. A
            // closing loop runs the task as a late one, because other late tasks may have arrived meanwhile.
            boolean first = !closing && tasks.isEmpty();
            if (first) {
                caller = Thread.currentThread();
                guarded(task);
                caller = null;
            }
            // Other tasks may have arrived meanwhile. Their callers have woken the thread, which waits for this
            // release.
            release();
            if (!first) {
                execute(task);
            }
        }

        @Override
        public boolean tryHere(Runnable task) {
            // Callers give way to the loop's thread, or a stream of them could delay its timers for ever.
            if (waiting || closing || !busy.compareAndSet(false, true)) {
                return false;
            }
            try {
                if (!tasks.isEmpty()) {
                    return false;
                }
                caller = Thread.currentThread();
                task.run();
                return true;
            } finally {
                caller = null;
                release();
                if (outlived) {
                    runLateTasks();
                }
            }
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            Pending timer = new Pending(clock.monotonicNanos() + Math.max(0, delayNanos), task);
            if (Thread.currentThread() == thread) {
                add(timer);
            } else if (runsCurrentThread()) {
                add(timer);
                // The thread sleeps until the earliest timer, so a later one need not wake it.
                if (asleep && timers.peek() == timer) {
                    LockSupport.unpark(thread);
                }
            } else {
                execute(() -> add(timer));
            }
            return timer;
        }

        /** The thread runs the submitted tasks, drops timers, and ends. */
        void close() {
            closing = true;
            LockSupport.unpark(thread);
        }

        private boolean runsCurrentThread() {
            return caller == Thread.currentThread();
        }

        /** With the flag set, parking returns at once, and the next task that uses a file channel closes it. */
        private void clearInterrupt() {
            if (Thread.currentThread() == thread) {
                Thread.interrupted();
            }
        }

        private void run() {
            while (true) {
                acquire();
                boolean ending = closing; // read once: a lasting loop ends here or not at all in this round
                if (ending && lasting) {
                    // The flag is set before the queue is checked, so every offer is either found here or finds the
                    // flag.
                    outlived = true;
                    release();
                    runLateTasks();
                    return;
                }
                boolean ran = runTimers();
                ran |= runTasks();
                if (!ran && ending) {
                    return; // busy stays set, so no other thread runs tasks
                }
                release();
                if (!ran) {
                    sleep();
                }
            }
        }

        private void acquire() {
            if (busy.compareAndSet(false, true)) {
                return;
            }
            // The flag is set before the next attempt, so the running caller either has released the loop or wakes this
            // thread.
            waiting = true;
            while (!busy.compareAndSet(false, true)) {
                clearInterrupt();
                LockSupport.park(this);
            }
            waiting = false;
        }

        private void release() {
            busy.set(false);
            if (waiting) {
                LockSupport.unpark(thread);
            }
        }

        private boolean runTasks() {
            // Bounded, so that many tasks cannot delay the timers.
            int ran = 0;
            Runnable task;
            while (ran < 256 && (task = tasks.poll()) != null) {
                guarded(task);
                ran++;
            }
            return ran > 0;
        }

        /** Late tasks also run one at a time. A caller that finds another one running leaves its task to it. */
        private void runLateTasks() {
            while (!tasks.isEmpty() && busy.compareAndSet(false, true)) {
                try {
                    runTasks();
                } finally {
                    busy.set(false);
                }
            }
        }

        private boolean runTimers() {
            if (closing) {
                return false;
            }
            boolean ran = false;
            Pending due;
            while ((due = timers.peek()) != null && (due.task == null || due.dueNanos - clock.monotonicNanos() <= 0)) {
                timers.poll();
                Runnable task = due.task;
                if (task != null) {
                    due.task = null;
                    guarded(task);
                    ran = true;
                }
            }
            return ran;
        }

        private void sleep() {
            asleep = true;
            try {
                // The flag is set before the queue is checked, so every offer is either found here or wakes the thread.
                acquire();
                boolean work = tasks.peek() != null || closing;
                Pending next = timers.peek();
                release();
                if (work) {
                    return;
                }
                clearInterrupt();
                if (next == null) {
                    LockSupport.park(this);
                } else {
                    long delay = next.dueNanos - clock.monotonicNanos();
                    if (delay > 0) {
                        LockSupport.parkNanos(this, delay);
                    }
                }
            } finally {
                asleep = false;
            }
        }

        private void add(Pending timer) {
            timer.order = timerOrder++;
            timers.add(timer);
            // Each call with a long timeout leaves a cancelled timer that is not due for a long time.
            if (timers.size() >= purgeAt) {
                timers.removeIf(each -> each.task == null);
                purgeAt = Math.max(FEW_TIMERS, 2 * timers.size());
            }
        }

        /** Cancelled ones included. Only for tasks of this loop. */
        int queuedTimers() {
            return timers.size();
        }

        private void guarded(Runnable task) {
            clearInterrupt();
            try {
                task.run();
            } catch (Throwable e) {
                failures.accept(e);
            }
        }

        /** A cancelled timer may stay queued until it is due, but its task can be garbage collected. */
        private static final class Pending implements Timer, Comparable<Pending> {
            private final long dueNanos;
            private volatile @Nullable Runnable task;
            private long order;

            private Pending(long dueNanos, Runnable task) {
                this.dueNanos = dueNanos;
                this.task = task;
            }

            @Override
            public void cancel() {
                task = null;
            }

            @Override
            public int compareTo(Pending other) {
                int byTime = Long.signum(dueNanos - other.dueNanos);
                return byTime != 0 ? byTime : Long.compare(order, other.order);
            }
        }
    }
}
