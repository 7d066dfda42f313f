package io.concordat.client.internal.link;

import io.concordat.client.ClientException;
import io.concordat.client.internal.Futures;
import io.concordat.error.ErrorCode;

/** Classifies and describes the failures of requests. */
public final class RequestFailures {
    private static final int LONGEST_REASON = 1_000;

    private RequestFailures() {}

    /** The failure of a future as a {@link ClientException}. */
    public static ClientException of(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        return cause instanceof ClientException known
                ? known
                : new ClientException(ErrorCode.INTERNAL, String.valueOf(cause));
    }

    /** Whether no retry can succeed. */
    public static boolean isFinal(ClientException failure) {
        return failure.code().outcome() == ErrorCode.Outcome.REFUSED
                && !failure.code().retryable();
    }

    /** The message without the code, for a list of nodes. */
    public static String reason(ClientException failure) {
        return shortened(String.valueOf(failure.getMessage()).replaceFirst("^" + failure.code() + ": ", ""));
    }

    /** A text of a node may have any length. */
    public static String shortened(String text) {
        return text.substring(0, Math.min(LONGEST_REASON, text.length()));
    }
}
