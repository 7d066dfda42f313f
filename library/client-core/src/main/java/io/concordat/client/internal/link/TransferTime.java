package io.concordat.client.internal.link;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How much longer than usual a client waits for an answer while many bytes are in flight. A copy would only queue
 * behind them. A client cannot see its bytes move, so it judges by how long the last large bundle has taken. Confined
 * to the client's loop.
 */
public final class TransferTime {
    /** The time for fewer bytes says nothing about the link. */
    public static final int LEAST_MEASURED_BYTES = 16 << 10;

    /** What links and group are expected to carry at least, until they prove slower. */
    private static final long BYTES_PER_SECOND = 128 << 10;

    /** With the attempt itself, as long as members wait for a frame in transit. */
    private static final int MOST_ATTEMPTS = 15;

    /** However patient a caller is, later commands of its session wait behind a bundle that the primary ignores. */
    private static final int GUESSED_ATTEMPTS = 5;

    /** A bundle of this size is still large enough to be measured. */
    private static final int LEAST_BUNDLE_BYTES = 4 * LEAST_MEASURED_BYTES;

    /** While answers are slow, one small bundle in this time goes to all members at once. */
    private static final long SAMPLE_NANOS = 500_000_000;

    private final long attemptNanos;
    private long lastBytes = LEAST_MEASURED_BYTES;
    private long lastNanos;
    private long lastAt = Long.MIN_VALUE;
    /** Without a vain wait for the primary. That wait says nothing about the link, and would double each time. */
    private long lastNanosOfGroup;
    /** The recent mean of bundles that are too small to measure the link. */
    private long smallNanos;

    private long nextSampleAt = Long.MIN_VALUE;

    /** The last large bundle under each primary. */
    private final SortedMap<Integer, Timing> byPrimary = new TreeMap<>();

    private record Timing(long at, long bytes, long nanos) {}

    public TransferTime(long attemptNanos) {
        this.attemptNanos = attemptNanos;
    }

    /**
     * A bundle was answered or given up {@code nanos} after its first copy left, when {@code bytes} were in flight with
     * it. So the wait for a copy grows with each copy until an answer arrives.
     *
     * @param aloneNanos how long a primary was to have the bundle alone
     * @param primary see {@link GroupConnection#primary}
     */
    public void waited(long bytes, long nanos, long aloneNanos, int primary, long now) {
        if (bytes >= LEAST_MEASURED_BYTES) {
            lastBytes = bytes;
            lastNanos = Math.max(1, nanos);
            // A bundle that has queued behind an answered one has not waited in vain.
            lastNanosOfGroup = nanos > aloneNanos && lastAt <= now - nanos ? nanos - aloneNanos : nanos;
            lastAt = now;
            if (primary != 0) {
                byPrimary.put(primary, new Timing(now, bytes, nanos));
            }
        } else {
            smallNanos += (nanos - smallNanos) / 8;
        }
    }

    /** Twice what so many bytes have needed lately. It is never scaled up, because a failover may have caused it. */
    private long scaled(long measuredNanos, long bytes) {
        double share = Math.min(1, (double) bytes / lastBytes);
        return (long) (share * Math.min(MOST_ATTEMPTS * attemptNanos, 2 * measuredNanos));
    }

    /**
     * Until when the primary alone gets so many bytes. Sending them to all members would only delay them. But the
     * primary can make bundles take as long as it likes, so the backups keep half of the caller's timeout.
     */
    public long aloneUntil(long now, long usualNanos, long bytes, long timeoutNanos) {
        if (bytes < LEAST_MEASURED_BYTES && smallNanos > usualNanos / 5 && now >= nextSampleAt) {
            // Backups can judge the pace of their primary only by requests that they hold.
            nextSampleAt = now + SAMPLE_NANOS;
            return now;
        }
        long expected = Math.max(usualNanos * (1 + Math.min(4, bytes / BYTES_PER_SECOND)), onLink(now, bytes));
        return now + Math.max(usualNanos, Math.min(timeoutNanos / 2, expected));
    }

    public boolean isMeasured() {
        return lastNanos > 0;
    }

    /** Until it is measured, the client's own link may be as thin as its first bundles assume. */
    private long onLink(long now, long bytes) {
        if (!isMeasured()) {
            long guess = Math.min(GUESSED_ATTEMPTS * attemptNanos, bytes * attemptNanos / LEAST_BUNDLE_BYTES);
            return bytes < LEAST_MEASURED_BYTES ? 0 : guess;
        }
        // A burst needs longer than the bundle that was measured, and its copies would delay all that follows.
        double burst = Math.max(1, (double) bytes / lastBytes);
        return Math.min((long) (burst * scaled(lastNanosOfGroup, bytes)), underFastestPrimary(now, bytes));
    }

    /**
     * Twice what so many bytes would need under the fastest recent primary. Otherwise one late answer would let a
     * primary hide the next bundles from the backups, which do not end its turn while the group seems idle.
     */
    private long underFastestPrimary(long now, long bytes) {
        long least = Long.MAX_VALUE;
        for (Timing last : byPrimary.values()) {
            if (now - last.at() < MOST_ATTEMPTS * attemptNanos) {
                least = Math.min(least, (long) (2 * last.nanos() * Math.max(1, (double) bytes / last.bytes())));
            }
        }
        return least;
    }

    /**
     * How many bytes have lately been answered within one attempt. A command that was sent holds up all later ones of
     * its session, even after its caller has given up. One that waits can still be refused. So the first guess is
     * small: many clients may begin at once.
     */
    public long bytesPerAttempt() {
        return Math.max(
                LEAST_BUNDLE_BYTES, lastNanos == 0 ? 0 : (long) ((double) lastBytes * attemptNanos / lastNanos));
    }

    /** The time beyond one attempt after which a bundle is sent again. */
    public long beforeCopy(long bytes) {
        long expected = Math.min(3 * attemptNanos, bytes / BYTES_PER_SECOND * 1_000_000_000L);
        return Math.max(expected, scaled(lastNanos, bytes) - attemptNanos);
    }
}
