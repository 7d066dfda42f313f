package io.concordat.engine.internal.replica;

import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.engine.internal.handover.SnapshotOffers;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.order.peers.PeerOutput;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.protocol.LogWrite.LogTail;
import java.util.List;

/**
 * A replica that had diverged before its epoch began has written a wrong base. So once it was outvoted, it offers its
 * base only after other voters have offered the same. Confined to the loop.
 */
final class BaseComparison {
    private final ReplicaEpoch epoch;
    private final StateStanding standing;
    private final GroupStorage storage;
    private final PeerOutput peers;
    private final SnapshotOffers offers;

    BaseComparison(ReplicaEpoch epoch, StateStanding standing, GroupStorage storage, PeerOutput peers) {
        this.epoch = epoch;
        this.standing = standing;
        this.storage = storage;
        this.peers = peers;
        this.offers = new SnapshotOffers(epoch.history());
    }

    void ask(List<Integer> voters) {
        if (epoch.boundary().index() > 0) {
            voters.forEach(voter -> peers.send(voter, new EpochMessage.AskOffers()));
        }
    }

    void offered(int from, EpochMessage.Offers offered) {
        LogTail boundary = epoch.boundary();
        if (boundary.index() >= standing.cleanFrom() || standing.vouchesFor(boundary.index())) {
            return;
        }
        offers.put(from, offered.snapshots());
        SnapshotOffers.Choice theirs = offers.best(id -> id.position().equals(boundary));
        if (theirs != null) {
            storage.readLoop.execute(() -> {
                Manifest own = storage.store.base(boundary);
                if (own != null && own.root().equals(theirs.id().root())) {
                    standing.baseIsRight(boundary.index());
                }
            });
        }
    }
}
