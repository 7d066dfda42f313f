package io.concordat.client.internal.link;

import java.util.function.LongBinaryOperator;

/**
 * Paces small requests whose answers fill a link, which no member can measure. Answers queue on their connection, so
 * if a client asks for more than arrives within its timeout, soon every answer is late. It therefore keeps in flight
 * what has lately arrived in a fifth of the timeout, and more on a long trip. The other requests wait in the client,
 * where they can still be refused.
 *
 * <p>A crowd can overload a link with one request of each client. Their answers share the link, so all are late
 * together. Random pauses let the clients take turns. Confined to the client's loop.
 */
public final class AnswerRate {
    /** So much may always be in flight, or the next answers would be too small to be measured. */
    private static final int LEAST_BYTES = 4 * TransferTime.LEAST_MEASURED_BYTES;

    private static final int PARTS_OF_TIMEOUT = 5;

    /** A pause lasts at most so many timeouts. */
    private static final int MOST_MISSES = 3;

    private final ClientContext context;
    /** For how long answers may be awaited at once, from the timeout and the fastest trip. */
    private final LongBinaryOperator timeInFlight;

    // Sums, in which each arrival counts half as much as the next.
    private double answers;
    private double bytes;
    private double nanos;

    private long lastAt = Long.MIN_VALUE;
    private long fastestNanos = Long.MAX_VALUE;
    private long allowedNanos;

    private int misses;
    private long missedAt = Long.MIN_VALUE;
    private long turnAt = Long.MIN_VALUE;

    private AnswerRate(ClientContext context, LongBinaryOperator timeInFlight) {
        this.context = context;
        this.timeInFlight = timeInFlight;
    }

    /** These are always paced. With less than a trip, the limit would shrink in every round, even on a fast link. */
    public static AnswerRate ofCommands(ClientContext context) {
        return new AnswerRate(
                context,
                (timeout, trip) ->
                        Math.max(trip / 2 * 3, Math.min(timeout / PARTS_OF_TIMEOUT + 2 * trip, timeout / 4 * 3)));
    }

    /** These are paced only once the link has proved too thin, and then even the fastest answer may have queued. */
    public static AnswerRate ofReads(ClientContext context) {
        return new AnswerRate(
                context, (timeout, trip) -> timeout / PARTS_OF_TIMEOUT + Math.min(trip, timeout / PARTS_OF_TIMEOUT));
    }

    /** {@code count} answers of {@code size} bytes in all have arrived. Their requests left at {@code sentAt}. */
    public void arrived(int count, long size, long sentAt, long timeout) {
        long now = context.now();
        answers = answers / 2 + count;
        bytes = bytes / 2 + size;
        nanos = nanos / 2 + (now - Math.max(sentAt, lastAt));
        lastAt = now;
        // Answers that travel fill no queue, so a distant client needs more.
        fastestNanos = Math.min(fastestNanos, now - sentAt);
        allowedNanos = timeInFlight.applyAsLong(timeout, fastestNanos);
        if (now - sentAt < timeout) {
            misses = Math.max(0, misses - 1);
        } else if (size >= TransferTime.LEAST_MEASURED_BYTES) {
            missed(sentAt, timeout);
        }
    }

    /**
     * A large answer is late for its caller. Only one of each round trip counts. The first causes no pause, because it
     * may come from this client's own burst, or from an outage.
     */
    public void missed(long sentAt, long timeout) {
        if (sentAt >= missedAt) {
            missedAt = context.now();
            misses = Math.min(MOST_MISSES, misses + 1);
            if (misses > 1 && timeout > 0) {
                turnAt = missedAt + context.random.nextLong(misses * timeout);
            }
        }
    }

    /** Nothing may be asked before this moment. */
    public long turnAt() {
        return turnAt;
    }

    /** Whether other answers or a pause explain why a request has waited from {@code moment} on. */
    public boolean explainsWaitSince(long moment) {
        return Math.max(lastAt, turnAt) > moment;
    }

    /** How many bytes of answers may be awaited at once. Without large answers, there is no limit. */
    public double mostBytes() {
        return bytes < TransferTime.LEAST_MEASURED_BYTES
                ? Double.POSITIVE_INFINITY
                : Math.max(LEAST_BYTES, bytes * allowedNanos / Math.max(1, nanos));
    }

    /** As {@link #mostBytes}, in answers of the recent size. */
    public int mostAnswers() {
        return bytes == 0 ? Integer.MAX_VALUE : (int) Math.max(1, mostBytes() * answers / bytes);
    }
}
