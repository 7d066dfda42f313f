package io.concordat.services.limiter;

/** The answer of {@link LocalLimiter#decide}. */
public enum Verdict {
    /** The tokens were taken. */
    ADMITTED,
    /** The name has too few tokens. */
    OVER_LIMIT,
    /** This process has too few tokens, and the group cannot decide now; or the limiter is closed. */
    UNAVAILABLE
}
