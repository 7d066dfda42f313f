package io.concordat.client;

import io.concordat.error.ErrorCode;

/** The failure of a request that is not a command, such as opening a session or reading a node's status. */
public class ClientException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    public ClientException(ErrorCode code, String message) {
        super(code + ": " + message);
        this.code = code;
    }

    public ErrorCode code() {
        return code;
    }
}
