package io.concordat.simulation.internal.byzantine;

import io.concordat.pbft.PbftMessage.Body;
import io.concordat.pbft.PbftMessage.Decided;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Message;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * B45: a primary that sends the next primary its proposals one at a time, just often enough to show progress. As a
 * backup it does not vote. So the following views depend on a member that is far behind.
 */
final class StarvedSuccessor extends Behaviour {
    private static final int TICKS_BETWEEN_PROPOSALS = 15;
    private static final int KEPT = 64;

    private final Deque<Effect.Send> withheld = new ArrayDeque<>();
    private long ticks;

    @Override
    void send(Effect.Send send, ByzantineReplica replica) {
        Message message = send.message();
        boolean hasBatch = message instanceof PrePrepare || message instanceof Decided || message instanceof Body;
        boolean withholds = replica.isBackup()
                ? hasBatch || message instanceof Vote
                : hasBatch && send.to() == replica.signer.primary(replica.view() + 1);
        if (!withholds) {
            replica.pass(send);
            return;
        }
        replica.deviated();
        if (message instanceof PrePrepare && withheld.size() < KEPT) {
            withheld.addLast(send);
        }
    }

    @Override
    void tick(ByzantineReplica replica) {
        if (++ticks % TICKS_BETWEEN_PROPOSALS == 0 && !withheld.isEmpty()) {
            replica.pass(withheld.removeFirst());
        }
    }
}
