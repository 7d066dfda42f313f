package io.concordat.services.limiter.internal;

import io.concordat.services.limiter.LimiterMessages.LimiterReply.Decision;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a flood of calls for one name away from the group. While the group admits a fair part of the calls, it decides
 * each one, which is exact. When it refuses more than three for each that it admits, only one call at a time is sent,
 * and none before the next token is due. The others are refused here. Thread-safe.
 */
final class RefusalBudget {
    private static final int FULL = 32;
    /** Many threads can be refused at once. Their debt is limited, so that the end of a flood is noticed. */
    private static final int LOWEST = -256;

    private static final int PER_ADMISSION = 3;
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** A raised limit is noticed after this time at most. */
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private volatile int budget = FULL;
    private volatile int inFlight;
    /** Cheaper calls may still be admitted. */
    private volatile long refusedCost;

    private volatile long pausedUntil;

    boolean flooded() {
        return budget <= 0;
    }

    /** Whether the call is refused without asking the group. */
    boolean refuses(long cost, long now) {
        return flooded() && cost >= refusedCost && (inFlight > 0 || now - pausedUntil < 0);
    }

    synchronized void sent() {
        inFlight++;
    }

    synchronized void ended() {
        inFlight--;
    }

    synchronized void decided(long cost, Decision decision, long sentAt) {
        if (decision.allowed()) {
            boolean room = decision.remaining() >= Math.max(cost, refusedCost);
            budget = room ? FULL : Math.min(FULL, budget + PER_ADMISSION);
            return;
        }
        long retry = decision.retryAfterNanos() < 0 ? MAX_PAUSE_NANOS : decision.retryAfterNanos();
        pausedUntil = sentAt + Math.max(MIN_PAUSE_NANOS, Math.min(MAX_PAUSE_NANOS, retry));
        refusedCost = cost;
        budget = Math.max(LOWEST, budget - 1);
    }
}
