package io.concordat.api;

/** An {@link Index} was read while it is being filled or verified, or after that has failed. */
public final class IndexUnavailableException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    IndexUnavailableException(String message) {
        super(message);
    }
}
