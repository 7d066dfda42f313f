package io.concordat.client.internal.link;

/**
 * Lets a client recover once its large answers have filled a link, which no member can measure. Answers queue on their
 * connection, so if a client keeps asking for too much, every answer is late.
 *
 * <p>There is no limit until a caller's timeout has passed while the link was still delivering, so neither distance
 * nor an outage causes one. The client then starts again with a few answers, and doubles them in each round trip until
 * they queue. The other requests wait in the client, where they can still be refused. The limit ends once no answer
 * has queued for a timeout. Rejected: a limit that follows the measured rate, which takes a long trip for a thin link.
 *
 * <p>A crowd can overload a link with one request of each client. Their answers share the link, so all are late
 * together. Random pauses let the clients take turns. Confined to the client's loop.
 */
public final class LateAnswers {
    /** What may be awaited at once after {@link #startAgain}. */
    public static final int FIRST_BYTES = 4 * TransferTime.LEAST_MEASURED_BYTES;

    /** An answer has queued if it is slower than the fastest one by this part of the timeout. */
    private static final int PARTS_OF_TIMEOUT = 10;

    /** After so many timeouts the client starts again, because a longer route looks like a queue too. */
    private static final int TIMEOUTS_PER_START = 3;

    /** A pause lasts at most so many timeouts. */
    private static final int MOST_MISSES = 3;

    private final ClientContext context;

    private long limitedUntil = Long.MIN_VALUE;
    private long startedAt;
    private long mostBytes;
    private long fastestNanos;
    private long roundBeganAt = Long.MIN_VALUE;
    private long roundBytes;

    private long lastAt = Long.MIN_VALUE;
    private int misses;
    private long missedAt = Long.MIN_VALUE;
    private long turnAt = Long.MIN_VALUE;

    public LateAnswers(ClientContext context) {
        this.context = context;
    }

    /** Call it when a request has outlasted its {@code timeout}, and the link is still delivering. */
    public void startAgain(long timeout) {
        startedAt = context.now();
        mostBytes = FIRST_BYTES;
        fastestNanos = Long.MAX_VALUE;
        keepLimit(timeout);
    }

    private void keepLimit(long timeout) {
        limitedUntil = Math.max(context.now(), turnAt) + timeout;
    }

    /** Answers of {@code size} bytes in all have arrived. Their requests left at {@code sentAt}. */
    public void arrived(long size, long sentAt, long timeout) {
        lastAt = context.now();
        if (lastAt - sentAt < timeout) {
            misses = Math.max(0, misses - 1);
        } else if (size >= TransferTime.LEAST_MEASURED_BYTES) {
            missed(sentAt, timeout);
        }
        if (!isLimited()) {
            return;
        }
        if (sentAt >= startedAt && !hasQueued(lastAt - sentAt, timeout)) {
            grow(size, sentAt);
        } else if (lastAt - startedAt > TIMEOUTS_PER_START * timeout) {
            startAgain(timeout);
        } else {
            keepLimit(timeout);
        }
    }

    private boolean hasQueued(long tookNanos, long timeout) {
        fastestNanos = Math.min(fastestNanos, tookNanos);
        return tookNanos - fastestNanos > timeout / PARTS_OF_TIMEOUT;
    }

    /** To twice what one round trip has delivered, so that room which was never used does not add up. */
    private void grow(long size, long sentAt) {
        if (sentAt >= roundBeganAt) {
            roundBeganAt = lastAt;
            roundBytes = 0;
        }
        roundBytes += size;
        mostBytes = Math.max(mostBytes, 2 * roundBytes);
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
        return isLimited() && Math.max(lastAt, turnAt) > moment;
    }

    private boolean isLimited() {
        return context.now() < limitedUntil;
    }

    /** How many bytes of answers may be awaited at once. */
    public double mostBytes() {
        return isLimited() ? mostBytes : Double.POSITIVE_INFINITY;
    }
}
