package io.concordat.engine.internal.order.leading;

/** Spaces the moves of a node's leaders: each is an election, and a thousand may be due at once. Thread-safe. */
public final class MoveSlots {
    private static final long SPACING_NANOS = 50_000_000;

    private long free = Long.MIN_VALUE;

    /** Returns when the caller may move its leader. */
    public synchronized long reserve(long now) {
        long slot = Math.max(now, free);
        free = slot + SPACING_NANOS;
        return slot;
    }
}
