package io.concordat.pacing.internal;

/** A rate limit in bytes. The last use may exceed it, so that no message is too large. Thread-safe. */
public final class Allowance {
    private static final double SECOND = 1e9;

    private final long burst;
    private long perSecond;
    private double left;
    private long at = Long.MIN_VALUE; // a monotonic clock may be negative

    /** With a burst of one second. */
    public Allowance(long perSecond) {
        this(perSecond, perSecond);
    }

    public Allowance(long perSecond, long burst) {
        this.perSecond = perSecond;
        this.burst = burst;
        this.left = (double) burst;
    }

    public synchronized void setRate(long bytesPerSecond) {
        perSecond = bytesPerSecond;
    }

    /** Negative after a use that has exceeded the limit. */
    public synchronized long left(long now) {
        if (now > at) {
            double back = at == Long.MIN_VALUE ? 0 : (now - at) / SECOND * perSecond;
            left = Math.min((double) burst, left + back);
            at = now;
        }
        return (long) left;
    }

    public boolean any(long now) {
        return left(now) > 0;
    }

    public synchronized void use(long bytes) {
        left -= (double) bytes;
    }

    /** Uses {@code bytes} if {@link #any} are left. Returns whether there were. */
    public synchronized boolean take(long bytes, long now) {
        boolean taken = any(now);
        use(taken ? bytes : 0);
        return taken;
    }

    /** Replaces an estimate that was used in advance by the actual amount. */
    public synchronized void correct(long estimate, long actual) {
        left = Math.min((double) burst, left + (double) (estimate - actual));
    }
}
