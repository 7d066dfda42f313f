package io.concordat.client.internal.link;

import io.concordat.runtime.HostRuntime.RandomSource;

/** Doubling pauses, each drawn from the upper half, so that clients that failed together do not retry together. */
public final class Backoff {
    private static final int MAX_DOUBLINGS = 20;
    private final long first;
    private final RandomSource random;

    public Backoff(long first, RandomSource random) {
        this.first = first;
        this.random = random;
    }

    /** Nanoseconds to wait after the {@code failures}-th failure in a row, at most {@code longest}. */
    public long delay(int failures, long longest) {
        long full = Math.min(longest, first << Math.min(MAX_DOUBLINGS, Math.max(0, failures - 1)));
        return full / 2 + random.nextLong(full / 2 + 1);
    }

    /** As {@link #delay}, but not before the time a busy node has asked for, and spread over half as much again. */
    public long busy(int failures, int retryAfterMillis, long longest) {
        long asked = Math.min(longest, Math.max(0, retryAfterMillis) * 1_000_000L);
        return Math.max(delay(failures, longest), asked + random.nextLong(asked / 2 + 1));
    }
}
