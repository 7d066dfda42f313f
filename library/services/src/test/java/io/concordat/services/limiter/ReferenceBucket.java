package io.concordat.services.limiter;

/** A token bucket as textbooks have it. It shares no code with the limiter. */
final class ReferenceBucket {
    /** Allows for rounding. */
    private static final double EPSILON = 1e-6;

    private RateLimit limit;
    private double used;
    private long at;

    ReferenceBucket(RateLimit limit) {
        this.limit = limit;
    }

    boolean take(long cost, long now) {
        boolean allowed = cost <= remaining(now) + EPSILON;
        used += allowed ? cost : 0;
        return allowed;
    }

    double remaining(long now) {
        used = Math.max(0, used - (double) (now - at) * limit.rate() / limit.perNanos());
        at = now;
        return limit.burst() - used;
    }

    void change(RateLimit next, long now) {
        remaining(now);
        limit = next;
        used = Math.min(used, (double) next.burst());
    }
}
