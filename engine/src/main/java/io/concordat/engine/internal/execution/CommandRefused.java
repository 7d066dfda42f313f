package io.concordat.engine.internal.execution;

import io.concordat.bytes.Bytes;
import io.concordat.error.ErrorCode;

/** Thrown in place of a reply: the command has changed nothing, and its result is this refusal. */
final class CommandRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    /** Both become part of the replicated state, so they must be the same on all replicas. */
    CommandRefused(ErrorCode code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    ErrorCode code() {
        return code;
    }

    Bytes result() {
        return Bytes.utf8(code + " " + getMessage());
    }
}
