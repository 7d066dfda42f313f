package io.concordat.error.internal;

import io.concordat.api.Outcome;
import io.concordat.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * Tells a passing failure from a lasting refusal. Every adapter and every client of a service must know which one it
 * has: waiting out a refusal hides it, and giving up after a passing failure loses a lock or a watch without need.
 *
 * <p>{@link ErrorCode#retryable} answers a narrower question: whether a session may send the very same request again.
 */
public enum Setback {
    /** A new attempt may succeed although nobody intervenes. Try again while there is time, or apply a fallback. */
    PASSING,
    /** Every attempt fails until somebody changes the request, a right or a setting. Report it, with its cause. */
    LASTING;

    /** A code is lasting unless it is listed here, so that no refusal can switch a fallback on unnoticed. */
    public static Setback of(ErrorCode code) {
        return switch (code) {
            // Another member or a new session takes over.
            case STORAGE_FAILED, SESSION_UNKNOWN -> PASSING;
            // Other clients hold what is needed, until they release it or it expires.
            case LOCK_BUSY, LOCK_LOST, DEADLOCK, QUEUE_SHARE, LIMIT_REACHED, STATE_FULL -> PASSING;
            default -> code.retryable() ? PASSING : LASTING;
        };
    }

    /** Returns {@code outcome} if it is a lasting refusal; null for a reply and for a passing failure. */
    public static Outcome.@Nullable Refused lastingIn(Outcome outcome) {
        return outcome instanceof Outcome.Refused refused
                        && ErrorCode.of(refused.code()).map(Setback::of).orElse(LASTING) == LASTING
                ? refused
                : null;
    }
}
