package io.concordat.simulation.internal.byzantine;

import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.ViewChange;
import io.concordat.protocol.Effect;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import java.util.List;

/** B40: tells each primary that it has lost its state and needs the next view, until it is the primary itself. */
final class PretendedLoss extends Behaviour {
    private static final int TICKS_BETWEEN_REQUESTS = 20;

    private long ticks;
    private long requestedView;

    @Override
    void send(Effect.Send send, ByzantineReplica replica) {
        if (send.message() instanceof Beat beat && send.to() == replica.primary()) {
            replica.replace(
                    send,
                    new Beat(beat.term(), beat.index(), beat.stable(), false, beat.asks(), false, true, beat.time()));
        } else if (!wouldContradict(send, replica)) {
            replica.pass(send);
        }
    }

    /** A second VIEW-CHANGE for the same view would be evidence. */
    private boolean wouldContradict(Effect.Send send, ByzantineReplica replica) {
        return send.message() instanceof ViewChange change
                && change.term() == requestedView
                && send.to() == replica.signer.primary(requestedView - 1);
    }

    @Override
    void tick(ByzantineReplica replica) {
        if (++ticks % TICKS_BETWEEN_REQUESTS == 0 && replica.isBackup()) {
            requestedView = replica.view() + 1;
            replica.send(replica.primary(), replica.signer.change(requestedView, 1, null, List.of()));
        }
    }
}
