package io.concordat.pbft;

/** A rate limit in bytes. The last use may exceed it, so that no message is too large. */
final class Allowance {
    private static final long SECOND = 1_000_000_000;

    private final long perSecond;
    private long left;
    private long at = Long.MIN_VALUE; // a monotonic clock may be negative

    Allowance(long perSecond) {
        this.perSecond = perSecond;
        this.left = perSecond;
    }

    boolean any(long now) {
        if (at == Long.MIN_VALUE) {
            at = now;
        }
        long passed = Math.min(now - at, 10 * SECOND);
        long back = passed / 1_000 * perSecond / (SECOND / 1_000);
        if (back > 0) {
            left = Math.min(perSecond, left + back);
            at = now;
        }
        return left > 0;
    }

    void use(long bytes) {
        left -= bytes;
    }

    /** Uses {@code bytes} if {@link #any} are left. Returns whether there were. */
    boolean take(long bytes, long now) {
        boolean taken = any(now);
        left -= taken ? bytes : 0;
        return taken;
    }
}
