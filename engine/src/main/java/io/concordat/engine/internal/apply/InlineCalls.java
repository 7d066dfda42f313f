package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.loops.InlineTime;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.function.BooleanSupplier;

/**
 * Hands commands and queries to the applying loop. Waking its thread costs more than a few fast requests, so those run
 * on the caller's thread. How many are few follows from the time that earlier requests took. Thread-safe.
 */
final class InlineCalls {
    /** Beside longer work a wake-up is negligible, and on a core of its own that work delays no message. */
    static final long LONGEST_NANOS = 500_000;

    /** Each task counts for so much of the average, beside all earlier ones. */
    private static final int WEIGHT = 8;
    /** Assumed to fit until something is measured. */
    private static final int FIRST_FITTING = 16;

    private final Loop loop;
    private final Clock clock;
    private final InlineTime time;
    private final BooleanSupplier allowed;
    // Decaying sums, confined to the loop.
    private double requests;
    private double nanos;
    private volatile int fitting = FIRST_FITTING;

    InlineCalls(Loop loop, Clock clock, InlineTime time, BooleanSupplier allowed) {
        this.loop = loop;
        this.clock = clock;
        this.time = time;
        this.allowed = allowed;
    }

    /** How many fast requests may run on the caller's thread at once. */
    int fitting() {
        return fitting;
    }

    /** Records that {@code count} requests have run since {@code began}. On the loop. */
    void ran(int count, long began) {
        requests += count - requests / WEIGHT;
        nanos += (double) (clock.monotonicNanos() - began) - nanos / WEIGHT;
        fitting = (int) (LONGEST_NANOS * requests / Math.max(1, nanos));
    }

    /**
     * Runs {@code task}, which has {@code count} requests, as a task of the loop. Tasks of one caller keep their order.
     *
     * @param fast whether the state machine calls all of them fast; asked on the loop
     */
    void execute(int count, BooleanSupplier fast, Runnable task) {
        if (!allowed.getAsBoolean() || count > fitting || !time.isLeft()) {
            loop.execute(task);
            return;
        }
        Thread caller = Thread.currentThread();
        boolean[] here = {true};
        loop.executeHereWhenIdle(() -> {
            if (!here[0] || Thread.currentThread() != caller) {
                task.run();
            } else {
                // The order is kept: only this caller hands over ordered tasks, and it is here.
                time.run(() -> {
                    if (fast.getAsBoolean()) {
                        task.run();
                    } else {
                        loop.execute(task);
                    }
                });
            }
        });
        here[0] = false;
    }
}
