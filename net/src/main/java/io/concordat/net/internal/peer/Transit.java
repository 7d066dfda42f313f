package io.concordat.net.internal.peer;

/**
 * Whether a frame is crossing one lane in one direction, slowly but steadily. Only the receiver can see that, because
 * the sender's kernel takes megabytes at once. So the receiver reports it, and the sender keeps a copy of this state.
 * One thread writes, and any thread reads.
 */
final class Transit {
    /** A frame that arrives sooner endangers no timeout. */
    static final long SLOW_NANOS = 50_000_000;
    /** A congested connection pauses while TCP retransmits. After a longer pause, the frame is stuck. */
    static final long STUCK_NANOS = 1_000_000_000;
    /** Bridges the time until the next frame of a queue proves to be slow too. */
    static final long BETWEEN_FRAMES_NANOS = 2 * SLOW_NANOS;

    private static final long REPORT_EVERY_NANOS = STUCK_NANOS / 4;

    private volatile long until;
    private boolean incomplete;
    private long begunAt;
    private long readAt;
    private boolean moving;
    private long reportedAt;

    Transit(long now) {
        until = now;
    }

    /**
     * At the receiver: bytes have arrived. Returns whether the sender must be told of {@link #moving}.
     *
     * @param whole whether they have ended with the last byte of a frame
     */
    boolean read(long now, boolean whole) {
        if (!incomplete || now - readAt > STUCK_NANOS) {
            begunAt = now;
        }
        readAt = now;
        incomplete = !whole;
        boolean before = moving;
        moving = incomplete && now - begunAt >= SLOW_NANOS;
        if (!moving && !before) {
            return false;
        }
        reported(now, moving);
        boolean due = moving != before || now - reportedAt >= REPORT_EVERY_NANOS;
        reportedAt = due ? now : reportedAt;
        return due;
    }

    /** At the receiver: whether the last bytes were part of a slow frame that is still incomplete. */
    boolean moving() {
        return moving;
    }

    /** At the sender: the receiver has reported {@link #moving}. */
    void reported(long now, boolean stillMoving) {
        until = now + (stillMoving ? STUCK_NANOS : BETWEEN_FRAMES_NANOS);
    }

    boolean lasts(long now) {
        return until - now > 0;
    }
}
