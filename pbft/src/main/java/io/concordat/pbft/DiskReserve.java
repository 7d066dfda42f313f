package io.concordat.pbft;

import io.concordat.batch.Bundle;
import io.concordat.pbft.PbftMessage.Body;
import io.concordat.pbft.PbftMessage.Decided;
import io.concordat.pbft.PbftMessage.Offer;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.protocol.Message;

/**
 * What a replica still takes while free space is below {@code disk.reserve}.
 *
 * <p>It neither proposes nor waits for writes, so backups with room replace such a primary. Some reads pass through the
 * log too, so it continues to vote on a small part of the reserve. After that it drops all batches until space is
 * freed. That is safe, because the network may drop them too.
 */
final class DiskReserve {
    private static final long FROM_RESERVE_BYTES = 16 << 20;
    /** Proposal, votes and certificates of one slot, for each member. */
    private static final int RECORD_BYTES = 512;

    private final int members;
    private boolean full;
    private long used;

    DiskReserve(int members) {
        this.members = members;
    }

    void diskSpace(boolean nowFull) {
        if (!nowFull) {
            used = 0;
        }
        full = nowFull;
    }

    /** A batch of so many bytes is written. */
    void stored(int bytes) {
        if (full) {
            used += bytes + (long) members * RECORD_BYTES;
        }
    }

    boolean full() {
        return full;
    }

    boolean usedUp() {
        return used >= FROM_RESERVE_BYTES;
    }

    boolean admits(Bundle bundle) {
        return !full || (!usedUp() && bundle.kind() != Bundle.Kind.COMMANDS && bundle.kind() != Bundle.Kind.OPEN);
    }

    boolean admits(Message message) {
        boolean batch = message instanceof PrePrepare || message instanceof Decided || message instanceof Body;
        return batch ? !usedUp() : !(full && message instanceof Offer);
    }
}
