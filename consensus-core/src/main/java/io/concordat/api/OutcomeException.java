package io.concordat.api;

/** Thrown for a command without a reply, by methods that return the reply itself. */
public final class OutcomeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Outcome outcome;

    public OutcomeException(Outcome outcome) {
        super(describe(outcome));
        this.outcome = outcome;
    }

    private static String describe(Outcome outcome) {
        if (outcome instanceof Outcome.Refused refused) {
            return refused.code() + ": " + refused.message();
        }
        return outcome instanceof Outcome.Unknown unknown
                ? "the outcome is unknown: " + unknown.message()
                : outcome.toString();
    }

    public Outcome outcome() {
        return outcome;
    }
}
