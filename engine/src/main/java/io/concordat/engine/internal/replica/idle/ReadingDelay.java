package io.concordat.engine.internal.replica.idle;

import io.concordat.runtime.HostRuntime.Clock;
import java.util.concurrent.Executor;

/**
 * Measures how long the frames of peers now wait before this node reads them. Thread-safe.
 *
 * <p>A protocol notices a busy node by its late ticks. But the threads that tick mostly sleep, so they get a core at
 * once, even while the I/O thread is far behind. The {@link Ticker} therefore lets ticks wait as long as frames do.
 */
final class ReadingDelay {
    /** Each measurement may wake the I/O threads. */
    private static final long INTERVAL_NANOS = 50_000_000;

    private final Clock clock;
    private final Executor afterReading;
    private boolean measuring;
    private long begunAt;
    private long endedAt;
    private long lastNanos;

    ReadingDelay(Clock clock, Executor afterReading) {
        this.clock = clock;
        this.afterReading = afterReading;
        this.begunAt = clock.monotonicNanos() - INTERVAL_NANOS;
    }

    /** Begins a measurement if one is due. Only busy groups call this, so an idle node is not woken. */
    synchronized void measure() {
        long now = clock.monotonicNanos();
        if (!measuring && now - begunAt >= INTERVAL_NANOS) {
            measuring = true;
            begunAt = now;
            afterReading.execute(this::measured);
        }
    }

    /** A delay counts while it lasts, and then until the next measurement ends, but at most for as long again. */
    synchronized long nanos() {
        long now = clock.monotonicNanos();
        return Math.max(measuring ? now - begunAt : 0, now - endedAt < lastNanos ? lastNanos : 0);
    }

    private synchronized void measured() {
        measuring = false;
        endedAt = clock.monotonicNanos();
        lastNanos = endedAt - begunAt;
    }
}
