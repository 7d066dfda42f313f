package io.concordat.pacing.internal;

/**
 * When a sender may send again although earlier sends are unanswered. A <em>send</em> is a session's bundle, a leader's
 * batch or a round of reads. Each has fixed costs, so requests that wait for an answer and then share a send relieve a
 * busy core or disk. If the earlier sends are merely travelling, that wait saves nothing.
 *
 * <p>The fastest recent answer stands for the travel, and any further time for queues. <b>Until answers show a lasting
 * queue, sends follow each other at an eighth of the travel time.</b> Otherwise they are as far apart as the queue is
 * long, and overlap only where the travel takes longer than that. For example, across 24 ms a command waits at most 3
 * ms for its bundle. When answers begin to take 60 ms, it waits for one of them.
 *
 * <p>The rule only permits additional sends. So a peer that delays its answers can at worst turn it off, or cause
 * the sends of two trips to be in flight. Pure.
 */
public final class Overlap {
    private static final int SENDS_PER_TRIP = 8;

    /** The maximum number of bundles or batches in flight. Sends for two trips without an answer show a stall. */
    public static final int MOST = 2 * SENDS_PER_TRIP;

    /** After this time, a link that has become slower no longer counts as a queue. */
    public static final long MEMORY_NANOS = 30_000_000_000L;

    /** Even a busy member can afford sends that are so far apart. */
    public static final long BUSY_GAP_NANOS = 20_000_000;

    /** A batch costs all members together about so much work, which a shorter wait is not worth. */
    private static final long LEAST_GAP_NANOS = 1_000_000;

    /** Even at a light load, a few requests wait for a sync that began just before they came. */
    private static final int FEW_REQUESTS = 4;

    private static final long SYNC_NANOS = 5_000_000;

    /** Holding back ends the queue that overlap has caused. Without a pause, half of all sends would try again. */
    private static final long BUSY_NANOS = 400_000_000;

    /** The weight of one trip in {@link #lateShare}. Seven late ones in a row show a queue. */
    private static final double WEIGHT = 0.2;

    /** A saturated resource delays nearly every trip, while random arrivals delay some even at a light load. */
    private static final double BUSY_SHARE = 0.75;

    /** A round of reads needs no sync and no entry in the log, so this many cost about as much as one batch. */
    private static final int ROUNDS_PER_BATCH = 4;

    /** The maximum number of reads in flight. */
    public static final int MOST_ROUNDS = ROUNDS_PER_BATCH * MOST;

    private final boolean reads;

    private long fastestNanos;
    private long confirmedAt;
    private long queuedNanos;
    private long judgedAt = Long.MIN_VALUE;
    private double lateShare;
    private long busyUntil = Long.MIN_VALUE;
    private long gapSince;

    private Overlap(boolean reads) {
        this.reads = reads;
    }

    /** For bundles and batches. */
    public static Overlap ofCommands() {
        return new Overlap(false);
    }

    /**
     * All gaps are a quarter as long. Rounds are so cheap that a few of them overlap even in a queue, which may be only
     * jitter or a longer path.
     */
    public static Overlap ofReads() {
        return new Overlap(true);
    }

    /** The gap to the next send counts from now. */
    public void beginGap(long now) {
        gapSince = now;
    }

    /** A send was answered after {@code nanos}. With its own, so many {@code requests} were in flight. */
    public void answered(long now, long nanos, long requests) {
        // An answer that is almost as fast confirms the travel time.
        if (fastestNanos != 0 && nanos <= fastestNanos + fastestNanos / SENDS_PER_TRIP) {
            fastestNanos = Math.max(1, Math.min(fastestNanos, nanos));
            confirmedAt = now;
        } else if (fastestNanos == 0 || now - confirmedAt > MEMORY_NANOS) {
            fastestNanos = Math.max(1, nanos);
            confirmedAt = now;
        }
        queuedNanos = Math.max(0, nanos - fastestNanos);
        // A pause delays all sends in flight alike, so only one of each trip counts.
        if (now - nanos >= judgedAt) {
            judge(now, queuedNanos > harmlessNanos(requests));
        }
    }

    private void judge(long now, boolean late) {
        judgedAt = now;
        lateShare += WEIGHT * ((late ? 1 : 0) - lateShare);
        if (late && lateShare > BUSY_SHARE) {
            busyUntil = now + BUSY_NANOS;
        }
    }

    /**
     * Jitter, and the wait of a few requests for a sync. Large batches keep the answers of saturated cores almost as
     * fast as lone ones, so the more requests share a delay, the less of it is harmless.
     */
    private long harmlessNanos(long requests) {
        return fastestNanos / 4 + Math.min(fastestNanos, SYNC_NANOS) * FEW_REQUESTS / Math.max(FEW_REQUESTS, requests);
    }

    /** When a send may join those {@code inFlight}; {@link Long#MAX_VALUE} if it must wait for an answer. */
    public long nextAt(long now, int inFlight) {
        return inFlight < depth(now) ? gapSince + gapNanos(now) : Long.MAX_VALUE;
    }

    /** How many sends may be in flight by this rule; none before the first answer. */
    public int depth(long now) {
        long tripNanos = reads ? lastNanos() : fastestNanos;
        return (int) Math.min(MOST_ROUNDS, 2 * tripNanos / gapNanos(now));
    }

    private long gapNanos(long now) {
        // Seven trips through a long queue, such as that of a slow state machine, would take seconds.
        boolean longQueue = queuedNanos > fastestNanos + BUSY_GAP_NANOS;
        boolean busy = longQueue || lateShare > BUSY_SHARE || now < busyUntil;
        long least = busy ? Math.max(BUSY_GAP_NANOS, queuedNanos) : LEAST_GAP_NANOS;
        return Math.max(fastestNanos / SENDS_PER_TRIP, least) / (reads ? ROUNDS_PER_BATCH : 1);
    }

    /** What the last answer took. */
    public long lastNanos() {
        return fastestNanos + queuedNanos;
    }

    /** What the last answer took beyond the fastest recent one. */
    public long queuedNanos() {
        return queuedNanos;
    }

    /** The last answer says nothing about the next one. */
    public void forgetQueue() {
        queuedNanos = 0;
    }
}
