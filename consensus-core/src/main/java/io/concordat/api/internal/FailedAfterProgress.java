package io.concordat.api.internal;

import java.util.concurrent.ExecutionException;

/** A leader's task has done useful work before it failed, so its pauses begin anew. */
public final class FailedAfterProgress extends ExecutionException {
    private static final long serialVersionUID = 1L;

    public FailedAfterProgress(String message, Throwable cause) {
        super(message, cause);
    }
}
