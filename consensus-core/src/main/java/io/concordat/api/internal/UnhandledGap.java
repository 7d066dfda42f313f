package io.concordat.api.internal;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by the default {@code gap} of a listener, which ends its subscription. Unlike a look at the listener's class,
 * that also covers {@code changedWithoutCommand}, and a listener that passes its calls on to a lambda.
 */
public final class UnhandledGap extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnhandledGap() {
        super("the listener does not override gap()");
    }

    /** Why the subscription ends. Without a {@code failure} of the listener, the members have made the gap. */
    public static IllegalStateException at(long index, @Nullable Throwable failure) {
        String cause = failure == null
                ? "the changes up to index " + index + " are no longer kept, or may have been wrong"
                : "batch " + index + " has caused an exception";
        return new IllegalStateException(
                cause + ", and the listener does not override gap(). Override it to reload your data and continue",
                failure);
    }

    /** Why the subscription ends if {@code changedWithoutCommand} has thrown this. */
    public static IllegalStateException withoutCommand(long index) {
        return new IllegalStateException("in batch " + index + ", a timer, the end of a session, an upgrade or a"
                + " restore has changed the state without a command, and the listener does not override gap(). Override"
                + " it to reload your data, or let the machine publish that change. A listener that needs only the"
                + " commands overrides changedWithoutCommand() with an empty body");
    }
}
