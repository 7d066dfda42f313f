package io.concordat.engine.internal.order.intake;

/** The times by which commands and queries must begin, on the monotonic clock. */
public final class RequestDeadlines {
    /** For a client that has not named its timeout. */
    public static final long NEVER = Long.MAX_VALUE;

    private RequestDeadlines() {}

    static boolean isOver(long deadline, long now) {
        return deadline != NEVER && now - deadline >= 0;
    }
}
