package io.concordat.services.lock.client;

import java.time.Duration;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.services.lock.LockOptions}
 */
@Deprecated
public record LockOptions(
        Duration ttl, Duration renewalPeriod, int retryCount, Duration retryDelay, Duration timeout, double drift) {
    public static final LockOptions DEFAULTS = of(io.concordat.services.lock.LockOptions.DEFAULTS);

    public LockOptions {
        // Checks the values.
        var unused =
                new io.concordat.services.lock.LockOptions(ttl, renewalPeriod, retryCount, retryDelay, timeout, drift);
    }

    public static LockOptions ofTtl(Duration ttl) {
        return of(io.concordat.services.lock.LockOptions.ofTtl(ttl));
    }

    public LockOptions withRenewal(Duration period, int count, Duration delay) {
        return of(current().withRenewal(period, count, delay));
    }

    public LockOptions withTimeout(Duration limit) {
        return of(current().withTimeout(limit));
    }

    io.concordat.services.lock.LockOptions current() {
        return new io.concordat.services.lock.LockOptions(ttl, renewalPeriod, retryCount, retryDelay, timeout, drift);
    }

    private static LockOptions of(io.concordat.services.lock.LockOptions from) {
        return new LockOptions(
                from.ttl(), from.renewalPeriod(), from.retryCount(), from.retryDelay(), from.timeout(), from.drift());
    }
}
