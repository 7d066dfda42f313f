package io.concordat.node.config;

import io.concordat.error.ErrorCode;

/**
 * The superclass of its successor, so that handlers of the first release still catch it.
 *
 * @deprecated use {@code io.concordat.files.ConfigRefused}
 */
@Deprecated
public abstract class ConfigRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    protected ConfigRefused(String message) {
        super(message);
    }

    public abstract ErrorCode code();

    public abstract String expected();
}
