package io.concordat.services.lock.client;

import io.concordat.error.ErrorCode;
import io.concordat.services.lock.LockMessages.LockReply;
import java.util.List;

/**
 * The superclass of its successor, so that handlers of the first release still catch it.
 *
 * @deprecated use {@code io.concordat.services.lock.LockFailedException}
 */
@Deprecated
public abstract class LockFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    protected LockFailedException(String message) {
        super(message);
    }

    public abstract ErrorCode code();

    public abstract List<LockReply.Step> cycle();
}
