package io.concordat.engine.internal.order.peers;

/** Cuts a sender off after 16 wrong signatures within a second, because checking them is expensive. Thread-safe. */
public final class SenderGuard {
    private static final int TOLERATED = 16;
    private static final long WITHIN_NANOS = 1_000_000_000L;
    private static final long CUT_OFF_NANOS = 10_000_000_000L;

    private final long[] recent = new long[TOLERATED];
    private int count;
    private long cutOffUntil;
    private boolean cutOff;
    private long refused;

    /** Counts a wrong signature; returns whether the sender is now cut off. */
    public synchronized boolean bad(long now) {
        recent[count++ % TOLERATED] = now;
        // The slot to be overwritten next holds the 16th newest.
        if (count >= TOLERATED && now - recent[count % TOLERATED] <= WITHIN_NANOS) {
            cutOff = true;
            cutOffUntil = now + CUT_OFF_NANOS;
            count = 0;
            return true;
        }
        return false;
    }

    public synchronized boolean cutOff(long now) {
        if (cutOff && now - cutOffUntil >= 0) {
            cutOff = false;
        }
        return cutOff;
    }

    /**
     * Counts refused bytes; returns true the 1st, 2nd, 4th, 8th … time, so that a Byzantine sender cannot fill the
     * log.
     */
    public synchronized boolean notable() {
        refused++;
        return Long.bitCount(refused) == 1;
    }
}
