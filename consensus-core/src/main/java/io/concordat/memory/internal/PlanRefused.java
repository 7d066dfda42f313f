package io.concordat.memory.internal;

/** No limits satisfy both the user's choice and the heap. */
public final class PlanRefused extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public enum Reason {
        HEAP_TOO_SMALL,
        COMMAND_TOO_LARGE,
        QUOTA_TOO_LARGE,
        STATE_TOO_LARGE
    }

    public final Reason reason;
    public final String problem;
    public final String expected;

    PlanRefused(Reason reason, String problem, String expected) {
        super(problem + "; expected: " + expected);
        this.reason = reason;
        this.problem = problem;
        this.expected = expected;
    }
}
