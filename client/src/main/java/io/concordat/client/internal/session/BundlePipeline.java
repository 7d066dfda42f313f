package io.concordat.client.internal.session;

import org.jspecify.annotations.NullMarked;

/**
 * When a session may send its next bundle. Two in flight keep a nearby cluster busy and let batches grow. Far from the
 * cluster, a command would wait a whole agreement behind these two, so further bundles follow at a steady pace.
 */
@NullMarked
final class BundlePipeline {
    private static final int NEAR = 2;
    private static final int FAR = 8;
    private static final long PACE_NANOS = 200_000_000;
    /** Fewer slow answers may come from an election. */
    private static final int SAMPLES = 3;

    private long fastestNanos = Long.MAX_VALUE;
    private int answers;
    private long lastSent;

    void sent(long now) {
        lastSent = now;
    }

    void answeredAfter(long nanos) {
        fastestNanos = Math.min(fastestNanos, nanos);
        answers = Math.min(SAMPLES, answers + 1);
    }

    boolean hasRoom(int inFlight, long now) {
        return inFlight < NEAR || now >= pacedAt(inFlight);
    }

    /** When there is room although no answer arrives; {@link Long#MAX_VALUE} if only an answer makes room. */
    long pacedAt(int inFlight) {
        boolean far = answers == SAMPLES && fastestNanos > PACE_NANOS;
        return far && inFlight >= NEAR && inFlight < FAR ? lastSent + PACE_NANOS : Long.MAX_VALUE;
    }
}
