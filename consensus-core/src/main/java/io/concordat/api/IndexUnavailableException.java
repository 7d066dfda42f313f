package io.concordat.api;

/**
 * An {@link Index} was read while it is built between the commands. That happens only under engine revision 10, and
 * after an upgrade that has skipped an index whose function has changed.
 */
public final class IndexUnavailableException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    public IndexUnavailableException(String message) {
        super(message);
    }
}
