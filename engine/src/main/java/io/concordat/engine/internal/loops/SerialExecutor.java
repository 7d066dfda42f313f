package io.concordat.engine.internal.loops;

import io.concordat.runtime.internal.MpscQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Runs tasks in the pool, one at a time and in order. Thread-safe. */
public final class SerialExecutor {
    /** Then the pool's thread serves other queues. */
    private static final int TURN = 64;

    private static final int FEW = 4;

    private final Executor first;
    private final Executor pool;
    private final int perTurn;
    private final MpscQueue<Runnable> tasks = new MpscQueue<>();
    private final AtomicInteger unfinished = new AtomicInteger();

    public SerialExecutor(Executor pool) {
        this(pool, pool);
    }

    /** Begins in {@code first}, and continues in {@code pool} when more than {@link #FEW} tasks wait. */
    public SerialExecutor(Executor first, Executor pool) {
        this(first, pool, TURN);
    }

    public SerialExecutor(Executor first, Executor pool, int perTurn) {
        this.perTurn = perTurn;
        this.first = first;
        this.pool = pool;
    }

    public void execute(Runnable task) {
        tasks.offer(task);
        if (unfinished.getAndIncrement() == 0) {
            first.execute(() -> turn(Math.min(FEW, perTurn)));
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
        turn(perTurn);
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
