package io.concordat.runtime;

import java.security.SecureRandom;
import java.util.concurrent.Executor;

/**
 * Clock, random numbers and threads of a node. Production uses real threads; the simulator runs
 * everything in one thread of virtual time.
 */
public interface HostRuntime extends AutoCloseable {
    Clock clock();

    /** Measures work within a task. It differs from {@link #clock} only if that stands still while a task runs. */
    default Clock workClock() {
        return clock();
    }

    RandomSource random();

    /** Creates a loop; {@code name} is used in thread names and traces. */
    Loop newLoop(String name);

    /**
     * Creates a loop that still runs tasks after the runtime was closed: in the thread that submits them, so that
     * callers get an answer. Its timers end with the runtime.
     */
    default Loop newLastingLoop(String name) {
        return newLoop(name);
    }

    /** Creates a loop that is idle most of the time. It need not have a thread then. Its tasks may block. */
    default Loop newPooledLoop(String name) {
        return newLoop(name);
    }

    /** {@code loop}, which this runtime has made, is not needed any more. Its submitted tasks still run. */
    default void release(Loop loop) {}

    /** Runs tasks in parallel and in any order; for signatures. */
    Executor pool();

    /**
     * Creates an executor for tasks that may block, and whose results nobody needs at a stop. It should run
     * them side by side, and one that hangs should not delay {@link #close}.
     */
    default Executor newDetachedPool(String name) {
        return newPooledLoop(name);
    }

    /** How many tasks of the {@link #pool} can run at once, as far as that is known. */
    default int poolThreads() {
        return 1;
    }

    /**
     * Creates an executor for passing on the results of long work, in order. It runs them at once, unless the
     * {@link #clock} stands still while a task runs: then each waits until the time of the work before it has passed.
     */
    default Executor newResultQueue() {
        return Runnable::run;
    }

    @Override
    void close();

    /** The only source of time. Thread-safe. */
    interface Clock {
        /** Nanoseconds from an arbitrary origin; never decreases within a process. */
        long monotonicNanos();

        /** Milliseconds since 1970. May jump in either direction, so nothing may depend on it. */
        long wallMillis();
    }

    /** The only source of randomness. It is seeded, so that simulations are repeatable. Not thread-safe. */
    interface RandomSource {
        long nextLong();

        /** Uniform in {@code [0, bound)}; {@code bound > 0}. */
        default long nextLong(long bound) {
            if (bound <= 0) {
                throw new IllegalArgumentException("bound must be positive: " + bound);
            }
            return Long.remainderUnsigned(nextLong(), bound);
        }

        /** Uniform in {@code [0, bound)}; {@code bound > 0}. */
        default int below(int bound) {
            return (int) nextLong(bound);
        }

        /** Uniform in {@code [low, high]}. */
        default long between(long low, long high) {
            return low + nextLong(high - low + 1);
        }

        /** True with probability {@code p}. Draws nothing when {@code p} is 0. */
        default boolean chance(double p) {
            return p > 0 && (nextLong() >>> 11) * 0x1.0p-53 < p;
        }

        /** An independent stream, which is not affected by further calls here. */
        RandomSource split();
    }

    /** SplitMix64 (Steele, Lea, Flood 2014). For scheduling, jitter and simulations, never for keys. */
    final class SeededRandom implements RandomSource {
        private static final long GOLDEN_GAMMA = 0x9E3779B97F4A7C15L;

        private long state;

        public SeededRandom(long seed) {
            state = mix(seed ^ 0x5DEECE66DL);
        }

        /** Seeded by the operating system. */
        public static SeededRandom fromEntropy() {
            return new SeededRandom(new SecureRandom().nextLong());
        }

        @Override
        public long nextLong() {
            state += GOLDEN_GAMMA;
            return mix(state);
        }

        @Override
        public RandomSource split() {
            return new SeededRandom(nextLong());
        }

        /** The finalizer of SplitMix64: a bijection that spreads every input bit over the output. */
        public static long mix(long value) {
            long z = value;
            z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
            z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
            return z ^ (z >>> 31);
        }
    }

    /**
     * Runs tasks one at a time, in the order of submission: a thread in production, virtual time in the simulator.
     * Objects that are confined to a loop need no locks.
     */
    interface Loop extends Executor {
        /** Submits {@code task}. Callable from any thread; never blocks and never runs the task at once. */
        @Override
        void execute(Runnable task);

        /**
         * As {@link #execute}, but may run {@code task} at once on the caller's thread if the loop is idle: at low
         * load, waking a thread costs more than most tasks. The caller must hold no lock. Tasks still run one at a time
         * and in order.
         */
        default void executeHereWhenIdle(Runnable task) {
            execute(task);
        }

        /**
         * Runs {@code task} as a task of this loop on the caller's thread, or not at all if the loop has other work.
         * Its exceptions go to the caller. Returns whether it has run.
         */
        default boolean tryHere(Runnable task) {
            return false;
        }

        /** Runs {@code task} once, at least {@code delayNanos} later. Callable from any thread. */
        Timer schedule(long delayNanos, Runnable task);

        interface Timer {
            /** Prevents the task if it has not started yet. */
            void cancel();
        }
    }
}
