package io.concordat.services.internal.legacy;

import io.concordat.api.Command;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.services.limiter.RateLimit;
import io.concordat.services.limiter.state.Bucket;
import io.concordat.services.limiter.state.LimiterRules;
import io.concordat.services.limiter.state.Usage;
import io.concordat.services.limiter.state.UsageTable;
import io.concordat.services.limiter.state.legacy.SecondRevisionBuckets;
import org.jspecify.annotations.Nullable;

/** The limiter before engine revision 3: no leases, and one bucket that continues under the limit of each request. */
public final class SecondRevisionLimiter extends TenthRevisionLimiter {
    private static final LimiterRules RULES = new SecondRevisionLimiter();

    private SecondRevisionLimiter() {}

    /** These rules for a command of an old log, otherwise those of its revision. */
    public static LimiterRules orPresent(Command command) {
        return command.revision() < Revisions.BUCKET_PER_LIMIT ? RULES : ThirdRevisionLimiter.orPresent(command);
    }

    @Override
    public boolean isLease(Bytes command) {
        return false;
    }

    @Override
    public boolean isHits(Bytes command) {
        return false;
    }

    @Override
    public Usage.Selected select(Usage usage, RateLimit limit, boolean isStored, long now) {
        Bucket only = usage.stored();
        Bucket bucket = only == null ? Bucket.full(limit, now) : only.under(limit);
        return new Usage.Selected(Usage.NONE, bucket.following(SecondRevisionBuckets.RULES), true, false);
    }

    @Override
    public Usage notingCost(Usage usage, long cost, Bucket bucket, long now) {
        return usage;
    }

    /** Buckets follow only when they are used next. */
    @Override
    public void store(UsageTable usages, Bytes pattern, @Nullable RateLimit limit, long now) {
        usages.limits().store(pattern, limit);
    }
}
