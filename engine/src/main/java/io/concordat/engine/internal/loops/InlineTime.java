package io.concordat.engine.internal.loops;

import io.concordat.runtime.HostRuntime.Clock;

/**
 * Bounds the time that a thread spends on work that it could hand to another one. Such inline work saves a wake-up, but
 * meanwhile an I/O thread serves no socket, and so neither sends nor receives heartbeats.
 *
 * <p>Each thread has an account. Inline work is paid from it, and all other time, idle or not, refills it. So a flood
 * or a slow machine delays a thread by {@link #BURST_NANOS} and one task, and then takes two thirds of its time at
 * most. Thread-safe.
 */
public final class InlineTime {
    public static final long BURST_NANOS = 10_000_000;

    /** Nanoseconds of inline work that one nanosecond without it pays for. */
    private static final int REFILL = 2;
    /** A pause of the whole process may fall into a task. */
    private static final long MOST_DEBT_NANOS = 1_000_000_000;

    private final Clock clock;
    private final ThreadLocal<Account> accounts;

    private static final class Account {
        private long credit = BURST_NANOS;
        private long settledAt;
        /** Inline tasks begin further ones. Their time counts once. */
        private int running;

        Account(long now) {
            settledAt = now;
        }

        void settle(long now) {
            long passed = now - settledAt;
            settledAt = now;
            credit = running > 0
                    ? Math.max(-MOST_DEBT_NANOS, credit - passed)
                    : Math.min(BURST_NANOS, credit + REFILL * passed);
        }
    }

    @SuppressWarnings("ThreadLocalUsage") // each node has accounts of its own, and in the simulator they share a thread
    public InlineTime(Clock clock) {
        this.clock = clock;
        this.accounts = ThreadLocal.withInitial(() -> new Account(clock.monotonicNanos()));
    }

    /** Whether the current thread may begin inline work. */
    public boolean isLeft() {
        Account account = accounts.get();
        account.settle(clock.monotonicNanos());
        return account.credit > 0;
    }

    /** Runs {@code task}, and charges the current thread for it. */
    public void run(Runnable task) {
        Account account = accounts.get();
        account.settle(clock.monotonicNanos());
        account.running++;
        try {
            task.run();
        } finally {
            account.settle(clock.monotonicNanos());
            account.running--;
        }
    }

    public long now() {
        return clock.monotonicNanos();
    }
}
