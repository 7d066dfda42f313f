package io.concordat.services.limiter;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.MalformedException;
import java.time.Duration;

/**
 * How many tokens may be taken: {@code rate} in each period of {@code perNanos}, evenly, and at most {@code burst} at
 * once. Over any time t, at most {@code burst + rate * t / period} tokens are granted.
 */
public record RateLimit(long rate, long perNanos, long burst) {
    /** The encoded length. */
    public static final int BYTES = 24;
    /** A burst is counted in parts of a token; this many must fit 64 bits with room to add. */
    private static final long MAX_PARTS = 1L << 61;

    public RateLimit {
        if (rate < 1 || perNanos < 1 || burst < 1) {
            throw new IllegalArgumentException("a limit needs a rate, a period and a burst of at least 1, not " + rate
                    + " per " + perNanos + " ns, burst " + burst);
        }
        if (burst > MAX_PARTS / (perNanos / divisor(rate, perNanos))) {
            throw new IllegalArgumentException("a burst of " + burst + " is too large beside " + rate + " per "
                    + perNanos + " ns; use a smaller burst or a shorter period");
        }
    }

    /** {@code rate} in each {@code period}, with a burst of {@code rate}. */
    public static RateLimit of(long rate, Duration period) {
        return new RateLimit(rate, period.toNanos(), rate);
    }

    public RateLimit withBurst(long tokens) {
        return new RateLimit(rate, perNanos, tokens);
    }

    /**
     * Whole numbers keep the arithmetic exact: a token has so many parts, and {@link #partsPerNano} flow in per
     * nanosecond.
     */
    public long partsPerToken() {
        return perNanos / divisor(rate, perNanos);
    }

    public long partsPerNano() {
        return rate / divisor(rate, perNanos);
    }

    public void encode(ByteWriter out) {
        out.u64(rate).u64(perNanos).u64(burst);
    }

    public static RateLimit decode(ByteReader in) throws MalformedException {
        try {
            return new RateLimit(in.u64(), in.u64(), in.u64());
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    private static long divisor(long a, long b) {
        return b == 0 ? a : divisor(b, a % b);
    }
}
