package io.concordat.engine.internal.intake;

/**
 * How long a leader's batches spend in queues. It times one decision after the other. The fastest recent one stands for
 * the links and disks, and what the last one took beyond it counts as queueing. Pure.
 */
final class QueueingDelay {
    /** After this time, a link that has become slower no longer counts as a queue. */
    static final long MEMORY_NANOS = 30_000_000_000L;

    /** The batch whose decision is being timed; 0 for none. */
    private long timed;

    private long timedSince;
    private long fastest = Long.MAX_VALUE;
    private long fastestAt;
    private long nanos;

    void accepted(long now, long index) {
        if (timed == 0) {
            timed = index;
            timedSince = now;
        }
    }

    /** After every input: the entries up to {@code decided} are committed. */
    void decided(long now, long decided) {
        if (timed == 0 || decided < timed) {
            return;
        }
        timed = 0;
        long took = now - timedSince;
        if (took <= fastest || now - fastestAt > MEMORY_NANOS) {
            fastest = took;
            fastestAt = now;
        }
        nanos = took - fastest;
    }

    long nanos() {
        return nanos;
    }

    /** The proposals may be lost, and the queues of an earlier term say nothing about the next one. */
    void leaderChanged() {
        timed = 0;
        nanos = 0;
    }
}
