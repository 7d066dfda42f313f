package io.concordat.services.lock;

import io.concordat.protocol.ClusterTime;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How a client renews its locks.
 *
 * @param ttl when a hold ends that is not renewed; at most half of the session timeout
 * @param renewalPeriod from the sending of one renewal to the next; well below {@code ttl}, so that some may fail
 * @param retryCount attempts after a renewal has failed, before the next period
 * @param retryDelay before each of them
 * @param timeout for each command, except an acquisition with a positive timeout of its own. One without a timeout
 *     waits longer if a quorum accepts connections
 * @param drift by how much this machine's clock may be slower than a leader's, as a fraction; leases are taken to be
 *     shorter by it. The default of 0.17 covers two hosts that NTP slews in opposite directions
 */
public record LockOptions(
        Duration ttl, Duration renewalPeriod, int retryCount, Duration retryDelay, Duration timeout, double drift) {
    private static final Duration MIN_SESSION = Duration.ofSeconds(30);

    /** A lease of 10 s. It is renewed every second, so that enough is left when PBFT primaries stall their turns. */
    public static final LockOptions DEFAULTS =
            ofTtl(Duration.ofSeconds(10)).withRenewal(Duration.ofSeconds(1), 5, Duration.ofMillis(200));

    public LockOptions {
        if (ttl.isNegative() || ttl.isZero() || renewalPeriod.isNegative() || renewalPeriod.isZero()) {
            throw new IllegalArgumentException("ttl " + ttl + " and renewal period " + renewalPeriod + " are positive");
        }
        if (renewalPeriod.compareTo(ttl) >= 0) {
            throw new IllegalArgumentException("renewed every " + renewalPeriod + ", a hold of " + ttl + " is lost");
        }
        if (retryCount < 0 || retryDelay.isNegative() || timeout.isNegative() || !(drift >= 0 && drift <= 0.5)) {
            throw new IllegalArgumentException("retries, timeout and drift (at most 0.5) must not be negative");
        }
    }

    /** Renews three times within {@code ttl}. */
    public static LockOptions ofTtl(Duration ttl) {
        return new LockOptions(
                ttl, ttl.dividedBy(3), 5, Duration.ofMillis(200), Duration.ofSeconds(5), ClusterTime.LEASE_MARGIN);
    }

    public LockOptions withRenewal(Duration period, int count, Duration delay) {
        return new LockOptions(ttl, period, count, delay, timeout, drift);
    }

    public LockOptions withTimeout(Duration limit) {
        return new LockOptions(ttl, renewalPeriod, retryCount, retryDelay, limit, drift);
    }

    /** These options in a session that lasts only for {@code life}: lease and renewal period shrink in proportion. */
    LockOptions inSession(Duration life) {
        if (life.compareTo(session()) >= 0 || life.dividedBy(2).compareTo(ttl) >= 0) {
            return this;
        }
        long lease = Math.max(2, life.toNanos() / 2);
        double part = (double) TimeUnit.NANOSECONDS.convert(renewalPeriod) / TimeUnit.NANOSECONDS.convert(ttl);
        long period = Math.max(1, Math.min(lease - 1, (long) (lease * part)));
        return new LockOptions(
                Duration.ofNanos(lease), Duration.ofNanos(period), retryCount, retryDelay, timeout, drift);
    }

    /** The session timeout. It is at least twice {@code ttl}, so that a session does not end before its holds. */
    Duration session() {
        Duration twice = Duration.ofNanos(TimeUnit.NANOSECONDS.convert(ttl)).multipliedBy(2);
        return twice.compareTo(MIN_SESSION) > 0 ? twice : MIN_SESSION;
    }
}
