package io.concordat.client;

import io.concordat.client.internal.Futures;
import io.concordat.error.ErrorCode;

/** The failure of a request that is not a command, such as opening a session or reading a node's status. */
public final class ClientException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int LONGEST_REASON = 1_000;

    private final ErrorCode code;

    public ClientException(ErrorCode code, String message) {
        super(code + ": " + message);
        this.code = code;
    }

    public ErrorCode code() {
        return code;
    }

    /** The failure of a future as one of this type. */
    static ClientException of(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        return cause instanceof ClientException known
                ? known
                : new ClientException(ErrorCode.INTERNAL, String.valueOf(cause));
    }

    /** Whether no retry can succeed. */
    boolean isFinal() {
        return code.outcome() == ErrorCode.Outcome.REFUSED && !code.retryable();
    }

    /** The message without the code, for a list of nodes. */
    String reason() {
        return shortened(String.valueOf(getMessage()).substring(code.name().length() + 2));
    }

    /** A text of a node may have any length. */
    static String shortened(String text) {
        return text.substring(0, Math.min(LONGEST_REASON, text.length()));
    }
}
