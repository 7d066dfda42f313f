package io.concordat.services.limiter.state;

import io.concordat.api.Access;
import io.concordat.api.Command;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.ServiceRights;
import io.concordat.services.limiter.RateLimit;
import io.concordat.services.limiter.internal.Hits;
import io.concordat.services.limiter.internal.Lease;
import org.jspecify.annotations.Nullable;

/** The steps of a limiter's command that depend on the engine revision, as the newest revision takes them. */
public interface LimiterRules {
    LimiterRules PRESENT = new LimiterRules() {};

    default boolean isLease(Bytes command) {
        return Lease.is(command);
    }

    default boolean isHits(Bytes command) {
        return Hits.is(command);
    }

    /** The bucket that decides a request. {@code isStored}: whether {@code limit} is the stored limit of the name. */
    default Usage.Selected select(Usage usage, RateLimit limit, boolean isStored, long now) {
        return usage.select(limit, isStored, now);
    }

    /** What is kept of a take. {@code bucket}: as the take has found it. */
    default Usage notingCost(Usage usage, long cost, Bucket bucket, long now) {
        return usage.notingCost(cost, bucket, now);
    }

    /** Stores a limit, or removes it if it is null. */
    default void store(UsageTable usages, Bytes pattern, @Nullable RateLimit limit, long now) {
        usages.changeLimit(pattern, limit, now);
    }

    /** Whether the rights of the sender let it say which limit holds for the names that begin with {@code name}. */
    default boolean mayLimit(Command command, Bytes name) {
        return command.has(Access.write(name).under(Bytes.utf8(ServiceRights.RATE_LIMITS)));
    }
}
