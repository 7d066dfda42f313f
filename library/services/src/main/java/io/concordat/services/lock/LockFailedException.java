package io.concordat.services.lock;

import io.concordat.client.internal.Futures;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Setback;
import io.concordat.services.lock.LockMessages.LockReply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A lock that was not acquired, or is no longer held. */
public final class LockFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final transient List<LockReply.Step> cycle;

    LockFailedException(ErrorCode code, String message) {
        super(code + ": " + message);
        this.code = code;
        this.cycle = List.of();
    }

    LockFailedException(List<LockReply.Step> cycle) {
        super(ErrorCode.DEADLOCK + ": " + describe(cycle));
        this.code = ErrorCode.DEADLOCK;
        this.cycle = List.copyOf(cycle);
    }

    private static String describe(List<LockReply.Step> cycle) {
        return String.join(", ", cycle.stream().map(LockReply.Step::toString).toList());
    }

    /**
     * LOCK_BUSY after the timeout, DEADLOCK, LOCK_MISMATCH, LOCK_LOST, NO_QUORUM (not executed), TIMEOUT (perhaps
     * executed; it is undone as soon as the cluster can be reached), or another refusal.
     */
    public ErrorCode code() {
        return code;
    }

    /** With DEADLOCK: each owner waits for the next one. Otherwise empty. */
    public List<LockReply.Step> cycle() {
        return cycle;
    }

    /** Whether {@code failure} of a future is a refusal that another attempt would get too. */
    static boolean isLasting(@Nullable Throwable failure) {
        return failure != null
                && Futures.cause(failure) instanceof LockFailedException known
                && Setback.of(known.code) == Setback.LASTING;
    }
}
