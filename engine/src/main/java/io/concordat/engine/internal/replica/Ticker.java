package io.concordat.engine.internal.replica;

import io.concordat.runtime.HostRuntime.Loop;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Times the ticks of a replica: every 10 ms, and less often while it is idle. Confined to the loop once started. */
final class Ticker {
    private static final long TICK_NANOS = 10_000_000;
    /** Deferred writes and the retries of clients need ticks for a while after the last request. */
    private static final long BUSY_NANOS = 200_000_000;

    private final GroupParts parts;
    private final LongSupplier idleNanos;
    private final LongConsumer tick;
    private volatile long due;
    private volatile boolean stopped;
    private long busyUntil;
    /** Not null while the next tick is a late one. */
    private Loop.@Nullable Timer resting;

    /**
     * Starts nothing.
     *
     * @param idleNanos see {@link io.concordat.protocol.Protocol#idleNanos}
     * @param tick is given the time at which it was due
     */
    Ticker(GroupParts parts, LongSupplier idleNanos, LongConsumer tick) {
        this.parts = parts;
        this.idleNanos = idleNanos;
        this.tick = tick;
        this.busyUntil = parts.node.now() + BUSY_NANOS;
    }

    /** Any thread. */
    void start() {
        schedule(TICK_NANOS);
    }

    /** Any thread. */
    void stop() {
        stopped = true;
    }

    /** The replica has written or executed something. */
    void busy(long now) {
        busyUntil = now + BUSY_NANOS;
    }

    /** After events: ends a rest that they have disturbed. */
    void check() {
        if (resting != null && rest() == 0) {
            resting.cancel();
            resting = null;
            schedule(Math.max(0, Math.min(TICK_NANOS, due - parts.node.now())));
        }
    }

    private long rest() {
        long nanos = parts.rests() && parts.node.now() - busyUntil >= 0 ? idleNanos.getAsLong() : 0;
        return nanos > TICK_NANOS ? nanos : 0;
    }

    private void run() {
        resting = null;
        tick.accept(due);
        if (!stopped) {
            long rest = rest();
            Loop.Timer next = schedule(rest == 0 ? TICK_NANOS : parts.untilNext(rest));
            resting = rest == 0 ? null : next;
        }
    }

    private Loop.Timer schedule(long delayNanos) {
        due = parts.node.now() + delayNanos;
        return parts.loop.schedule(delayNanos, this::run);
    }
}
