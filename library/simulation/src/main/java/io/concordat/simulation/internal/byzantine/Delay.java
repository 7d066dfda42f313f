package io.concordat.simulation.internal.byzantine;

import io.concordat.pbft.PbftMessage.NewView;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.PbftMessage.ViewChange;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.protocol.Effect;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiPredicate;

/** Sends some messages late, by a part of the request timeout. All of them are correct, so nothing proves the fault. */
final class Delay extends Behaviour {
    private final int percentOfTimeout;
    private final BiPredicate<Effect.Send, ByzantineReplica> delays;
    private final Deque<Late> late = new ArrayDeque<>();

    private record Late(long at, Effect.Send send) {}

    private Delay(int percentOfTimeout, BiPredicate<Effect.Send, ByzantineReplica> delays) {
        this.percentOfTimeout = percentOfTimeout;
        this.delays = delays;
    }

    static Delay ofProposals(int percentOfTimeout) {
        return new Delay(percentOfTimeout, (send, replica) -> send.message() instanceof PrePrepare);
    }

    /** Every quorum needs the primary's vote, or a backup that gets the proposal late. So the backups look slow. */
    static Delay ofQuorums(int percentOfTimeout) {
        return new Delay(
                percentOfTimeout,
                (send, replica) -> send.message() instanceof Vote
                        || (send.message() instanceof PrePrepare
                                && replica.others().indexOf(send.to()) < replica.signer.faults()));
    }

    static Delay ofViews(int percentOfTimeout) {
        return new Delay(
                percentOfTimeout,
                (send, replica) -> send.message() instanceof NewView || send.message() instanceof ViewChange);
    }

    @Override
    void send(Effect.Send send, ByzantineReplica replica) {
        if (delays.test(send, replica)) {
            long timeout = replica.start.settings().durationNanos("pbft.request-timeout", "2s");
            replica.deviated();
            late.addLast(new Late(replica.now() + timeout * percentOfTimeout / 100, send));
        } else {
            replica.pass(send);
        }
    }

    @Override
    void tick(ByzantineReplica replica) {
        while (!late.isEmpty() && late.getFirst().at() <= replica.now()) {
            replica.pass(late.removeFirst().send());
        }
    }
}
