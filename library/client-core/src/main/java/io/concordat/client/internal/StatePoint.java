package io.concordat.client.internal;

import io.concordat.transport.wire.ClientWire.StatusReply;

/**
 * Where a member has taken its state hash. Only hashes of equal points must be equal. The index alone is not enough:
 * the next epoch begins at the last index of the previous one, and a new version may write to the state when it opens.
 */
public record StatePoint(long epoch, long index) {
    public static StatePoint of(StatusReply status) {
        return new StatePoint(status.getEpoch(), status.getStateIndex());
    }
}
