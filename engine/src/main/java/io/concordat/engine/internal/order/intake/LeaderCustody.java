package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.engine.internal.loops.ReplicaLoop;
import io.concordat.engine.internal.order.intake.WaitingClients.Entry;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.Effect;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Only the leader holds bundles, as under Raft. It refuses what it cannot propose, and the client tries elsewhere. */
final class LeaderCustody implements Custody {
    private final ReplicaLoop replica;
    private final WaitingClients clients;
    private final FairQueue queue;
    private final DeadlineWatch deadlines;

    LeaderCustody(ReplicaLoop replica, WaitingClients clients, FairQueue queue, DeadlineWatch deadlines) {
        this.replica = replica;
        this.clients = clients;
        this.queue = queue;
        this.deadlines = deadlines;
    }

    @Override
    public ClientFrames.@Nullable Refusal refusal(Bundle bundle, Effect.Intake intake) {
        if (!replica.role().role().leads()) {
            return notLeader(intake);
        }
        return intake.proposals() == Effect.Proposals.NO_SPACE ? NO_SPACE : null;
    }

    private ClientFrames.Refusal notLeader(Effect.Intake intake) {
        int known = replica.role().leader();
        return new ClientFrames.Refusal(ErrorCode.NOT_LEADER, "", known == 0 ? intake.successor() : known, true);
    }

    @Override
    public void notProposed(List<Entry> entries, Effect.Intake intake) {
        clients.refuse(entries, intake.proposals() == Effect.Proposals.NO_SPACE ? NO_SPACE : notLeader(intake));
    }

    @Override
    public Effect.Intake roleChanged(Effect.RoleChanged before, Effect.Intake intake) {
        Effect.RoleChanged now = replica.role();
        if (!before.role().leads() || (now.role().leads() && now.term() == before.term())) {
            return intake;
        }
        if (!now.role().leads()) {
            clients.leadsNoMore(now.leader());
        }
        // What was never proposed may be sent elsewhere at once; the outcome of the rest is unknown.
        clients.refuse(queue.drain(), notLeader(intake));
        clients.refuseAll(new ClientFrames.Refusal(ErrorCode.LEADERSHIP_LOST, "", now.leader(), false));
        deadlines.leaderChanged();
        return Effect.Intake.OPEN;
    }

    @Override
    public boolean leaderAnnouncesCommits() {
        return true;
    }
}
