package io.concordat.engine.internal.order.replica;

import io.concordat.engine.internal.change.epoch.EpochMessage;
import io.concordat.engine.internal.change.epoch.SnapshotOffers;
import io.concordat.engine.internal.context.ReplicaContext;
import io.concordat.engine.internal.context.StateStanding;
import io.concordat.engine.internal.state.snapshot.Manifest;
import io.concordat.protocol.LogWrite.LogTail;
import java.util.List;

/**
 * A replica that had diverged before its epoch began has written a wrong base. So once it was outvoted, it offers its
 * base only after other voters have offered the same. Confined to the loop.
 */
final class BaseComparison {
    private final ReplicaContext context;
    private final SnapshotOffers offers;

    BaseComparison(ReplicaContext context) {
        this.context = context;
        this.offers = new SnapshotOffers(context.history());
    }

    void ask(List<Integer> voters) {
        if (context.boundary().index() > 0) {
            voters.forEach(voter -> context.parts().peers.send(voter, new EpochMessage.AskOffers()));
        }
    }

    void offered(int from, EpochMessage.Offers offered) {
        LogTail boundary = context.boundary();
        StateStanding standing = context.parts().standing;
        if (boundary.index() >= standing.cleanFrom() || standing.vouchesFor(boundary.index())) {
            return;
        }
        offers.put(from, offered.snapshots());
        SnapshotOffers.Choice theirs = offers.best(id -> id.position().equals(boundary));
        if (theirs != null) {
            context.readLoop().execute(() -> {
                Manifest own = context.store().base(boundary);
                if (own != null && own.root().equals(theirs.id().root())) {
                    standing.baseIsRight(boundary.index());
                }
            });
        }
    }
}
