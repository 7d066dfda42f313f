package io.concordat.remote.internal;

import io.concordat.change.Configuration;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;

/** An administrator that generates a client's key can sign as that client. Only one that decides alone may do so. */
public final class GeneratedKeys {
    private GeneratedKeys() {}

    public static void requireAllowed(Configuration present) {
        if (Threshold.isJoint(present.settings())) {
            throw new ClientException(
                    ErrorCode.USAGE,
                    Advice.with(
                            "with " + Threshold.KEY + " above 1 no administrator generates another's private key",
                            "Let its owner run `concordat prepare`, and use `concordat client add --line`."));
        }
    }
}
