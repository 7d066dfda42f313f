package io.concordat.engine.internal.order.intake;

/**
 * When cluster time must move on without client commands, because the state machine or a session waits for a
 * deadline. Then a leader proposes an empty batch, one at a time.
 */
final class DeadlineWatch {
    private long next = Long.MAX_VALUE;
    private long proposal;
    private long index;
    private long requestedDeadline = Long.MAX_VALUE;

    /** Whether an empty batch is needed; it would have the time {@code proposableNanos}. */
    boolean due(long proposableNanos) {
        return proposal == 0 && index == 0 && next <= proposableNanos;
    }

    /**
     * At a member that cannot propose: whether {@link #requestedDeadline}, the deadline that its leader should
     * meet, has changed.
     */
    boolean changed(long expectedNanos) {
        long before = requestedDeadline;
        requestedDeadline = next <= expectedNanos ? next : Long.MAX_VALUE;
        return requestedDeadline != before;
    }

    long requestedDeadline() {
        return requestedDeadline;
    }

    void proposed(long id) {
        proposal = id;
    }

    void accepted(long id, long atIndex) {
        if (id == proposal) {
            proposal = 0;
            index = atIndex;
        }
    }

    void refused(long id) {
        if (id == proposal) {
            proposal = 0;
        }
    }

    /** Everything up to {@code appliedIndex} is executed, and this is the next deadline. */
    void applied(long appliedIndex, long nextDeadline) {
        next = nextDeadline;
        if (appliedIndex >= index) {
            index = 0;
        }
    }

    /** The proposal may be lost. */
    void leaderChanged() {
        proposal = 0;
        index = 0;
    }
}
