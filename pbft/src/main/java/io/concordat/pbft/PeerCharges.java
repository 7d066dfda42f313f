package io.concordat.pbft;

import io.concordat.batch.Batch;
import io.concordat.config.Limits;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.SlotWindow.Slot;
import io.concordat.runtime.internal.Allowance;
import io.concordat.runtime.internal.PeerAccount;
import io.concordat.runtime.internal.PeerMemory;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * What this replica charges to the {@linkplain PeerAccount accounts} of its peers. A Byzantine primary can send large
 * proposals that are never decided, in every group that it leads. So a proposal counts against its signer until its
 * slot is executed, even after a view change.
 *
 * <p>A batch can leave a slot in many ways. The amounts are therefore counted anew after a change, so none can leak.
 */
final class PeerCharges {
    private final int self;
    private final SlotWindow slots;
    private final SortedMap<Integer, Charged> peers = new TreeMap<>();
    private IntFunction<PeerAccount> accounts;

    private record Charged(Allowance answers, PeerMemory.Part early, PeerMemory.Part accepted) {}

    PeerCharges(int self, SlotWindow slots, Limits limits) {
        this.self = self;
        this.slots = slots;
        this.accounts = peer -> new PeerAccount(limits, 1);
    }

    void chargeTo(IntFunction<PeerAccount> ofNode) {
        release();
        accounts = ofNode;
    }

    void release() {
        for (Charged peer : peers.values()) {
            peer.early().set(0);
            peer.accepted().set(0);
        }
        peers.clear();
    }

    Allowance answersTo(int member) {
        return of(member).answers();
    }

    /** Charges a proposal that is about to be accepted. Returns false if its primary has too many open ones. */
    boolean admit(PrePrepare proposal) {
        return of(proposal.statement().signer()).accepted().take(weight(proposal.batch()));
    }

    /** Counts the accepted proposals above {@code executed}. */
    void countAccepted(long executed) {
        List<Slot> open = slots.above(executed, Integer.MAX_VALUE);
        SortedMap<Integer, Long> bytes = new TreeMap<>();
        peers.keySet().forEach(peer -> bytes.put(peer, 0L));
        for (Slot slot : open) {
            Statement proposal = slot.proposal();
            Batch batch = proposal == null ? null : slot.body(proposal.digest());
            if (proposal != null && batch != null && proposal.signer() != self) {
                bytes.merge(proposal.signer(), weight(batch), Long::sum);
            }
        }
        bytes.forEach((peer, sum) -> of(peer).accepted().set(sum));
    }

    /** Counts the proposals that wait for their turn, in their order, and removes those that do not fit. */
    void trimEarly(Collection<PrePrepare> early) {
        peers.values().forEach(peer -> peer.early().set(0));
        early.removeIf(each -> !of(each.statement().signer()).early().take(weight(each.batch())));
    }

    /** Unlike the proposer, a backup holds the bytes only once. */
    private static long weight(Batch batch) {
        return Math.max(batch.size(), batch.heapBytes() - batch.size());
    }

    private Charged of(int member) {
        return peers.computeIfAbsent(member, same -> {
            PeerAccount account = accounts.apply(member);
            return new Charged(account.answers, account.early.newPart(), account.proposals.newPart());
        });
    }
}
