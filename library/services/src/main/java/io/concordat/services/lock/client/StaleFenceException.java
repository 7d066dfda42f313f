package io.concordat.services.lock.client;

/**
 * The superclass of its successor, so that handlers of the first release still catch it.
 *
 * @deprecated use {@code io.concordat.services.lock.FencedResource.StaleFenceException}
 */
@Deprecated
public abstract class StaleFenceException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    protected StaleFenceException(String message) {
        super(message);
    }

    public abstract long fence();

    public abstract long newest();
}
