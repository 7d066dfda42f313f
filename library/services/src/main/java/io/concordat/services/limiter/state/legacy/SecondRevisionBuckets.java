package io.concordat.services.limiter.state.legacy;

import io.concordat.services.limiter.RateLimit;
import io.concordat.services.limiter.internal.BucketRules;

/** The buckets of engine revision 2. A name has only one, and it is stored without a head. */
public final class SecondRevisionBuckets implements BucketRules {
    public static final BucketRules RULES = new SecondRevisionBuckets();

    private SecondRevisionBuckets() {}

    @Override
    public long graceNanos(long flowBackNanos) {
        return 0;
    }

    @Override
    public long mostUsed(long partsOfBurst) {
        return 2 * partsOfBurst;
    }

    @Override
    public long keptUnderLowerLimit(long holds) {
        return holds;
    }

    @Override
    public long mostUnasked(RateLimit limit) {
        return Long.MAX_VALUE;
    }
}
