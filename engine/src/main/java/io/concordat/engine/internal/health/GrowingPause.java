package io.concordat.engine.internal.health;

/**
 * Spaces out an expensive step that may be needed again and again. The pause doubles with each use, up to 256 times
 * the first one, and begins anew after a quiet time. Confined to one loop.
 */
public final class GrowingPause {
    private static final int MOST_FACTOR = 256;
    private static final long QUIET_NANOS = 600_000_000_000L;

    private final long firstNanos;
    private long pauseNanos;
    private long usedAt;

    GrowingPause(long firstNanos) {
        this.firstNanos = firstNanos;
    }

    public boolean over(long now) {
        return pauseNanos == 0 || now - usedAt >= pauseNanos;
    }

    public void begin(long now) {
        boolean quiet = pauseNanos == 0 || now - usedAt > pauseNanos + QUIET_NANOS;
        pauseNanos = quiet ? firstNanos : Math.min(2 * pauseNanos, MOST_FACTOR * firstNanos);
        usedAt = now;
    }

    /** Begins a pause and returns true, unless one is under way. */
    public boolean take(long now) {
        boolean over = over(now);
        if (over) {
            begin(now);
        }
        return over;
    }
}
