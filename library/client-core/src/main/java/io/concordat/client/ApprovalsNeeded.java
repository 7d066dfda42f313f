package io.concordat.client;

import io.concordat.error.ErrorCode;

/**
 * The members have recorded this administrator's approval, and the change waits for others. The code is TIMEOUT,
 * the only one after which a change may still take effect.
 */
public final class ApprovalsNeeded extends ClientException {
    private static final long serialVersionUID = 1L;

    private final transient PendingChange change;
    private final String reason;

    public ApprovalsNeeded(PendingChange change, String reason) {
        super(ErrorCode.TIMEOUT, reason);
        this.change = change;
        this.reason = reason;
    }

    public PendingChange change() {
        return change;
    }

    /** Without the code, because no time has run out. */
    @Override
    public String getMessage() {
        return reason;
    }
}
