package io.concordat.error;

import org.jspecify.annotations.Nullable;

/** A node cannot start: its directory belongs to another node, is damaged or in use, or settings are invalid. */
public final class StartRefused extends Exception {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    public StartRefused(ErrorCode code, String message) {
        this(code, message, null);
    }

    public StartRefused(ErrorCode code, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    public ErrorCode code() {
        return code;
    }
}
