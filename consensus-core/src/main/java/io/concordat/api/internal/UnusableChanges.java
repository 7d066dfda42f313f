package io.concordat.api.internal;

/** Thrown by Concordat's own listeners to end their subscription, where any other exception is a gap. */
public final class UnusableChanges extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final IllegalStateException reason;

    public UnusableChanges(IllegalStateException reason) {
        super(reason);
        this.reason = reason;
    }

    /** What the subscription fails with. */
    public IllegalStateException reason() {
        return reason;
    }
}
