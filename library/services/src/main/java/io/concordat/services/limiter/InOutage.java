package io.concordat.services.limiter;

/** What {@link LocalLimiter#tryTake(String, long, InOutage)} does with a call that the group cannot decide. */
public enum InOutage {
    /** Fail open. These calls are not counted, so the limit may be exceeded. */
    ADMIT,
    /** Fail closed. The limit holds. */
    REFUSE
}
