package io.concordat.api;

/** A unique {@link Index} has that key for another row. Nothing was written, so a handler may catch it and decline. */
public final class DuplicateKeyException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public DuplicateKeyException(String message) {
        super(message);
    }
}
