package io.concordat.pbft;

/**
 * After large writes, the hash of a checkpoint may take longer than the slots of the window. Until a quorum has its
 * hashes, this replica could accept no proposal, so that time does not count against the primary. The timers pause and
 * do not restart, and only for a limited time: a Byzantine primary can choose expensive batches.
 */
final class HashingGrace {
    private static final int REQUEST_TIMEOUTS = 7;

    private final long longest;
    private long tickedAt = Long.MIN_VALUE; // a monotonic clock may be negative
    private long pausedAt = Long.MIN_VALUE;
    private long paused;

    HashingGrace(long requestNanos) {
        this.longest = REQUEST_TIMEOUTS * requestNanos;
    }

    /**
     * Returns since when the oldest request counts as waiting.
     *
     * @param waitsForHash whether the window is used up
     * @param since when the oldest request began to wait; {@link Long#MAX_VALUE} for none
     */
    long tick(long now, boolean waitsForHash, long since) {
        if (waitsForHash && tickedAt != Long.MIN_VALUE) {
            paused = Math.min(longest, paused + (now - tickedAt));
            pausedAt = now;
        }
        tickedAt = now;
        if (since > pausedAt) {
            paused = 0;
        }
        return since + paused;
    }
}
