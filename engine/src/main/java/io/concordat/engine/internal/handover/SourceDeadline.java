package io.concordat.engine.internal.handover;

import io.concordat.pacing.internal.TransitClock;

/**
 * The time by which a source must have sent further entries. It earns time in proportion to what it sends, and cannot
 * save it up. So neither silence nor a trickle holds a member for long. Pure.
 */
final class SourceDeadline {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long SILENT_NANOS = 3 * SECOND_NANOS;

    /** The pieces of other groups that may be ahead in the source's queue. */
    private static final long QUEUED_BYTES = 8 << 20;

    /** A correct source fills its answers with so many entries, or on average with half a batch. */
    private static final int FULL_ENTRIES = 512;

    private final TransitClock link = new TransitClock();
    private final double nanosPerByte;
    private final long fullBytes;
    private final long mostNanos;
    private long deadline;

    SourceDeadline(long now, long bytesPerSecond, int batchBytes) {
        this.nanosPerByte = (double) SECOND_NANOS / bytesPerSecond;
        this.fullBytes = Math.max(1, batchBytes / 2);
        this.mostNanos = SILENT_NANOS + (long) (QUEUED_BYTES * nanosPerByte);
        this.deadline = now + mostNanos;
    }

    /** A full answer earns a second, and the time that the transfer rate demands. */
    void received(long now, long entries, long bytes) {
        double answers = Math.max((double) entries / FULL_ENTRIES, (double) bytes / fullBytes);
        long earned = (long) (answers * SECOND_NANOS + bytes * nanosPerByte);
        deadline += Math.min(earned, link.at(now) + mostNanos - deadline);
    }

    /** The source was not asked for so long. */
    void paused(long nanos) {
        deadline += nanos;
    }

    boolean hasPassed(long now, boolean inTransit) {
        return link.observe(now, inTransit) - deadline > 0;
    }
}
