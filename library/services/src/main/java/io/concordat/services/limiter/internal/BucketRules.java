package io.concordat.services.limiter.internal;

import io.concordat.services.limiter.RateLimit;

/** How a bucket treats reservations. A stored bucket keeps its rules until a command uses it. */
public interface BucketRules {
    BucketRules PRESENT = new BucketRules() {};

    /**
     * How long after the end of a reservation its tokens count as spent. A client that was cut off can still return
     * them for as long as they would need to flow back, up to an hour. If the client is dead, that at most doubles the
     * time for which they are missing.
     */
    default long graceNanos(long flowBackNanos) {
        return Math.min(3_600_000_000_000L, flowBackNanos);
    }

    /** How many parts of tokens may count as used. */
    default long mostUsed(long partsOfBurst) {
        return partsOfBurst;
    }

    /** How many tokens a client keeps when it holds more than a lowered limit allows. */
    default long keptUnderLowerLimit(long holds) {
        return 0;
    }

    /** Tokens that are granted unasked are lost if the client dies, so no more than flow back in a second. */
    default long mostUnasked(RateLimit limit) {
        return 1_000_000_000 / Math.max(1, limit.perNanos() / limit.rate());
    }
}
