package io.concordat.cli.cluster;

import io.concordat.cli.internal.CommandFailed;
import io.concordat.error.ErrorCode;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Waits until a started node follows its group.
 *
 * @param status asks the node once; throws {@link CommandFailed}
 * @param runs whether its process still runs
 */
record JoinWait(Supplier<StatusReply> status, BooleanSupplier runs) {
    private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();

    /** Throws {@link CommandFailed} after the timeout, or when the node has ended. */
    void await(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!hasJoined(deadline)) {
            if (System.nanoTime() - deadline > 0) {
                throw new CommandFailed(ErrorCode.NOT_READY, "it runs, but follows no leader", "");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private boolean hasJoined(long deadline) {
        try {
            StatusReply reply = status.get();
            // A PBFT replica that has left its view alone names no leader, but follows the others.
            return reply.getLeader() != 0 || reply.getConditionsCount() == 0;
        } catch (CommandFailed e) {
            // A node that catches up under load may be too busy for a handshake.
            boolean lost = e.code().equals(ErrorCode.CONNECTION_LOST.name());
            if (lost && System.nanoTime() - deadline <= 0 && runs.getAsBoolean()) {
                return false;
            }
            throw e;
        }
    }
}
