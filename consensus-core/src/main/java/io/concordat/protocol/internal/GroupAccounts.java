package io.concordat.protocol.internal;

import io.concordat.config.Limits;
import io.concordat.pacing.internal.Allowance;
import io.concordat.pacing.internal.PeerAccount;
import io.concordat.pacing.internal.PeerMemory;
import io.concordat.protocol.PeerAccounts;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** One replica's part of the {@link PeerAccount} of each peer. Confined to the loop of that replica. */
public final class GroupAccounts implements PeerAccounts {
    private final IntFunction<PeerAccount> ofNode;
    private final SortedMap<Integer, Charged> peers = new TreeMap<>();

    private record Charged(Allowance answers, PeerMemory.Part early, PeerMemory.Part accepted) {
        PeerMemory.Part memory(Use use) {
            return use == Use.EARLY ? early : accepted;
        }
    }

    public GroupAccounts(IntFunction<PeerAccount> ofNode) {
        this.ofNode = ofNode;
    }

    /** For a replica that shares its accounts with no other group. */
    public static GroupAccounts alone(Limits limits) {
        return new GroupAccounts(peer -> new PeerAccount(limits, 1));
    }

    @Override
    public boolean take(int peer, Use use, long bytes) {
        return of(peer).memory(use).take(bytes);
    }

    @Override
    public void set(int peer, Use use, long bytes) {
        of(peer).memory(use).set(bytes);
    }

    @Override
    public long answerBytesLeft(int peer, long now) {
        return of(peer).answers().left(now);
    }

    @Override
    public boolean takeAnswer(int peer, long bytes, long now) {
        return of(peer).answers().take(bytes, now);
    }

    @Override
    public void correctAnswer(int peer, long estimate, long actual) {
        of(peer).answers().correct(estimate, actual);
    }

    /** Gives back all memory, after the last step of the replica. */
    public void release() {
        for (Charged peer : peers.values()) {
            peer.early().set(0);
            peer.accepted().set(0);
        }
    }

    private Charged of(int peer) {
        return peers.computeIfAbsent(peer, same -> {
            PeerAccount account = ofNode.apply(peer);
            return new Charged(account.answers, account.early.newPart(), account.proposals.newPart());
        });
    }
}
