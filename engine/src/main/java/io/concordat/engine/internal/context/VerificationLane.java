package io.concordat.engine.internal.context;

import io.concordat.runtime.Budget;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.MpscQueue;
import io.concordat.transport.Transport.PeerReceiver.Flow;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the frames of one sender, in order: single small frames on the I/O thread, large frames and bursts in the
 * pool. Frames count against a budget from arrival until the loop has taken them. While it is exceeded, the sender's
 * socket is not read.
 */
public final class VerificationLane {
    /** Frames that follow each other faster than this are a backlog. */
    private static final long BURST_NANOS = 50_000;

    /**
     * A frame may hold a signature per hundred bytes. An I/O thread also serves others, so it checks small frames only.
     */
    static final int SMALL_BYTES = 16 << 10;

    private final SerialExecutor queue;
    private final Clock clock;
    private final Budget held;
    private final long boundBytes;
    private volatile long lastEndNanos;
    private volatile @Nullable Flow paused;

    /** {@code boundBytes}: the bound of this lane, even while {@code held} leaves more. */
    public VerificationLane(Executor pool, Clock clock, Budget held, long boundBytes) {
        this.queue = new SerialExecutor(pool);
        this.clock = clock;
        this.held = held;
        this.boundBytes = boundBytes;
        this.lastEndNanos = clock.monotonicNanos() - 2 * BURST_NANOS;
    }

    /** On the sender's I/O thread. {@code check} must cause a call of {@link #settled} for these bytes. */
    public void submit(int bytes, Flow flow, Runnable check) {
        held.add(bytes);
        if (held.taken() > boundBytes || held.left() < 0) {
            pause(flow);
        }
        if (bytes <= SMALL_BYTES && clock.monotonicNanos() - lastEndNanos > BURST_NANOS) {
            queue.executeHereWhenIdle(() -> timed(check));
        } else {
            queue.execute(() -> timed(check));
        }
    }

    /** Runs {@code task} when everything submitted so far is checked. */
    public void after(Runnable task) {
        queue.execute(task);
    }

    /** The loop has taken {@code bytes}, or they were dropped. Any thread. */
    public void settled(int bytes) {
        held.giveBack(bytes);
        if (paused != null && mayResume()) {
            resume();
        }
    }

    /** A lane that holds nothing resumes even while others exceed the budget: nothing else would resume it. */
    private boolean mayResume() {
        long own = held.taken();
        return own == 0 || (own <= boundBytes / 2 && held.left() >= 0);
    }

    private void timed(Runnable check) {
        try {
            check.run();
        } finally {
            lastEndNanos = clock.monotonicNanos();
        }
    }

    private void pause(Flow flow) {
        synchronized (this) {
            paused = flow;
            flow.pause();
        }
        // Bytes settled before `paused` was set did not resume the sender.
        if (mayResume()) {
            resume();
        }
    }

    private synchronized void resume() {
        Flow flow = paused;
        if (flow != null) {
            paused = null;
            flow.resume();
        }
    }

    /** Cuts a sender off after 16 wrong signatures within a second, because checking them is expensive. Thread-safe. */
    public static final class SenderGuard {
        private static final int TOLERATED = 16;
        private static final long WITHIN_NANOS = 1_000_000_000L;
        private static final long CUT_OFF_NANOS = 10_000_000_000L;

        private final long[] recent = new long[TOLERATED];
        private int count;
        private long cutOffUntil;
        private boolean cutOff;
        private long refused;

        /** Counts a wrong signature; returns whether the sender is now cut off. */
        public synchronized boolean bad(long now) {
            recent[count++ % TOLERATED] = now;
            // The slot to be overwritten next holds the 16th newest.
            if (count >= TOLERATED && now - recent[count % TOLERATED] <= WITHIN_NANOS) {
                cutOff = true;
                cutOffUntil = now + CUT_OFF_NANOS;
                count = 0;
                return true;
            }
            return false;
        }

        public synchronized boolean cutOff(long now) {
            if (cutOff && now - cutOffUntil >= 0) {
                cutOff = false;
            }
            return cutOff;
        }

        /**
         * Counts refused bytes; returns true the 1st, 2nd, 4th, 8th … time, so that a Byzantine sender cannot fill the
         * log.
         */
        public synchronized boolean notable() {
            refused++;
            return Long.bitCount(refused) == 1;
        }
    }

    /** Runs tasks in the pool, one at a time and in order. Thread-safe. */
    public static final class SerialExecutor {
        /** Then the pool's thread serves other queues. */
        private static final int TURN = 64;

        private static final int FEW = 4;

        private final Executor first;
        private final Executor pool;
        private final MpscQueue<Runnable> tasks = new MpscQueue<>();
        private final AtomicInteger unfinished = new AtomicInteger();

        SerialExecutor(Executor pool) {
            this(pool, pool);
        }

        /** Begins in {@code first}, and continues in {@code pool} when more than {@link #FEW} tasks wait. */
        public SerialExecutor(Executor first, Executor pool) {
            this.first = first;
            this.pool = pool;
        }

        public void execute(Runnable task) {
            tasks.offer(task);
            if (unfinished.getAndIncrement() == 0) {
                first.execute(() -> turn(FEW));
            }
        }

        /** Runs {@code task} on the caller's thread when no other task waits, which saves a wake-up. */
        public void executeHereWhenIdle(Runnable task) {
            if (!unfinished.compareAndSet(0, 1)) {
                execute(task);
                return;
            }
            try {
                task.run();
            } finally {
                if (unfinished.decrementAndGet() != 0) {
                    pool.execute(this::turn);
                }
            }
        }

        private void turn() {
            turn(TURN);
        }

        private void turn(int most) {
            boolean more = true;
            boolean whole = false;
            try {
                for (int i = 0; i < most && more; i++) {
                    whole = false;
                    next().run();
                    whole = true;
                    more = unfinished.decrementAndGet() != 0;
                }
            } finally {
                if (!whole) {
                    // The pool reports a task that throws; the tasks after it must still run.
                    more = unfinished.decrementAndGet() != 0;
                }
                if (more) {
                    pool.execute(this::turn);
                }
            }
        }

        private Runnable next() {
            @Nullable Runnable task = tasks.poll();
            while (task == null) {
                // The task is counted but not linked yet.
                Thread.onSpinWait();
                task = tasks.poll();
            }
            return task;
        }
    }
}
