package io.concordat.protocol;

import io.concordat.error.ErrorCode;

/** An operator's request to a protocol. */
public sealed interface AdminRequest {
    /**
     * Transfers leadership to {@code node}, 0: to the member with the longest log. Answered within two election
     * timeouts in any case.
     */
    record TransferLeadership(int node) implements AdminRequest {}

    record TakeSnapshot() implements AdminRequest {}

    /** The result of an operator's request. */
    sealed interface Outcome {
        record Leads(int leader, long term) implements Outcome {}

        /** The snapshot at {@code index} is durable on the replica that was asked. */
        record SnapshotTaken(long index) implements Outcome {}

        /** This replica has changed nothing. */
        record Refused(ErrorCode code, String message) implements Outcome {}
    }
}
