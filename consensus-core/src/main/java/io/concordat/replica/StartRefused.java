package io.concordat.replica;

import io.concordat.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The superclass of its successor, so that handlers of the first release still catch it.
 *
 * @deprecated use {@code io.concordat.error.StartRefused}
 */
@Deprecated
public abstract class StartRefused extends Exception {
    private static final long serialVersionUID = 1L;

    protected StartRefused(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    public abstract ErrorCode code();
}
