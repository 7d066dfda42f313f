package io.concordat.pacing.internal;

/**
 * The time by which a member waits for a long message of a peer, or for the answer to one.
 *
 * <p>On a thin link such a message outlasts any fixed timeout, and a copy would only queue behind it. So this clock
 * nearly stands still while a frame is {@linkplain io.concordat.transport.Transport#inTransit in transit} on the lane.
 * It never stops, because a Byzantine peer can trickle bytes for ever: a wait lasts at most {@link #SLOWEST} times as
 * long as usual. Pure.
 */
public final class TransitClock {
    public static final int SLOWEST = 16;

    private boolean inTransit;
    private long changedAt;
    /** What this clock had left out of the monotonic time at {@link #changedAt}. */
    private long leftOut;

    /** Notes whether a frame is in transit from the monotonic time {@code now} on. Returns {@link #at} that time. */
    public long observe(long now, boolean frameInTransit) {
        long shown = at(now);
        leftOut = now - shown;
        changedAt = now;
        inTransit = frameInTransit;
        return shown;
    }

    /** What this clock shows at the monotonic time {@code now}. It equals that time until a frame is in transit. */
    public long at(long now) {
        long slow = inTransit ? now - changedAt : 0;
        return now - leftOut - slow + slow / SLOWEST;
    }

    public boolean inTransit() {
        return inTransit;
    }
}
