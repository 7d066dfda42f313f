package io.concordat.engine.internal.replica;

import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.apply.Applier;
import io.concordat.engine.internal.apply.ApplyListener;
import io.concordat.engine.internal.apply.ApplyParts;
import io.concordat.engine.internal.epoch.kept.NodeStorage;
import io.concordat.engine.internal.epoch.start.OpenedGroup;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.epoch.start.ReplicaStart;
import io.concordat.engine.internal.handover.FixedEpoch;
import io.concordat.engine.internal.health.ConfirmedStates;
import io.concordat.engine.internal.host.GroupOpener;
import io.concordat.engine.internal.loops.NodeLoops;
import io.concordat.engine.internal.order.intake.Routes;
import io.concordat.engine.internal.order.peers.PeerTraffic;
import io.concordat.engine.internal.replica.wiring.GroupParts;
import io.concordat.engine.internal.replica.wiring.NodeParts;
import io.concordat.error.StartRefused;

/** The first group of a node, opened without a protocol or peers. */
final class OpenedParts {
    final GroupParts parts;
    private final ReplicaStart start;

    OpenedParts(HostSetup setup) throws StartRefused {
        FixedEpoch epochs = new FixedEpoch(setup);
        OpenedGroup opened = new GroupOpener(setup, epochs, 1).openAll().get(0);
        NodeLoops loops = new NodeLoops(setup.runtime());
        ConfirmedStates confirmed = new ConfirmedStates(setup.disk(), setup.runtime());
        NodeParts node = new NodeParts(
                new NodeStorage(setup, epochs, confirmed, loops.reading), loops, setup, null, reason -> {});
        parts = new GroupParts(node, opened, new PeerTraffic(setup, node.peers, node.crypto, false, opened.known()));
        start = opened.start();
    }

    Applier applier(Routes routes, ApplyListener listener) {
        return new Applier(new ApplyParts(
                new ReplicaEpoch(start, parts.node.epochs), parts.forApplying(), start, routes, listener));
    }
}
