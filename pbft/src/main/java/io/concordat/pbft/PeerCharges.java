package io.concordat.pbft;

import io.concordat.batch.Batch;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.SlotWindow.Slot;
import io.concordat.protocol.PeerAccounts;
import io.concordat.protocol.PeerAccounts.Use;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What this replica charges to the {@linkplain PeerAccounts accounts} of its peers. A Byzantine primary can send large
 * proposals that are never decided, in every group that it leads. So a proposal counts against its signer until its
 * slot is executed, even after a view change.
 *
 * <p>A batch can leave a slot in many ways. The amounts are therefore counted anew after a change, so none can leak.
 */
final class PeerCharges {
    private final int self;
    private final SlotWindow slots;
    private final PeerAccounts accounts;
    /** The peers that have been charged. */
    private final SortedSet<Integer> peers = new TreeSet<>();

    PeerCharges(int self, SlotWindow slots, PeerAccounts accounts) {
        this.self = self;
        this.slots = slots;
        this.accounts = accounts;
    }

    /** Charges a proposal that is about to be accepted. Returns false if its primary has too many open ones. */
    boolean admit(PrePrepare proposal) {
        return take(proposal, Use.ACCEPTED);
    }

    /** Counts the accepted proposals above {@code executed}. */
    void countAccepted(long executed) {
        List<Slot> open = slots.above(executed, Integer.MAX_VALUE);
        SortedMap<Integer, Long> bytes = new TreeMap<>();
        peers.forEach(peer -> bytes.put(peer, 0L));
        for (Slot slot : open) {
            Statement proposal = slot.proposal();
            Batch batch = proposal == null ? null : slot.body(proposal.digest());
            if (proposal != null && batch != null && proposal.signer() != self) {
                bytes.merge(proposal.signer(), weight(batch), Long::sum);
            }
        }
        peers.addAll(bytes.keySet());
        bytes.forEach((peer, sum) -> accounts.set(peer, Use.ACCEPTED, sum));
    }

    /** Counts the proposals that wait for their turn, in their order, and removes those that do not fit. */
    void trimEarly(Collection<PrePrepare> early) {
        peers.forEach(peer -> accounts.set(peer, Use.EARLY, 0));
        early.removeIf(each -> !take(each, Use.EARLY));
    }

    /** Unlike the proposer, a backup holds the bytes only once. */
    private static long weight(Batch batch) {
        return Math.max(batch.size(), batch.heapBytes() - batch.size());
    }

    private boolean take(PrePrepare proposal, Use use) {
        peers.add(proposal.statement().signer());
        return accounts.take(proposal.statement().signer(), use, weight(proposal.batch()));
    }
}
