package io.concordat.engine.internal.order.peers;

import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.loops.InlineTime;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The other members, and what each of them may use of this node. That is counted once for all groups. Thread-safe. */
public final class NodePeers {
    public final PeerIncarnations incarnations;
    public final SharedSeals seals = new SharedSeals();
    private final InlineTime inlineTime;
    private final Map<Integer, PeerResources> peers = new ConcurrentSkipListMap<>();
    private final AtomicInteger busyPeers = new AtomicInteger();
    private HostSetup newest; // under this

    public NodePeers(HostSetup setup, PeerIncarnations incarnations, InlineTime inlineTime) {
        this.newest = setup;
        this.incarnations = incarnations;
        this.inlineTime = inlineTime;
    }

    public synchronized void resize(HostSetup setup) {
        newest = setup;
        peers.values().forEach(peer -> peer.resize(setup));
    }

    public PeerResources peer(int node) {
        PeerResources known = peers.get(node);
        return known == null ? addPeer(node) : known;
    }

    private synchronized PeerResources addPeer(int node) {
        return peers.computeIfAbsent(node, same -> new PeerResources(node, newest, inlineTime, busyPeers));
    }

    public long bytesHeldFor(int node) {
        PeerResources known = peers.get(node);
        return known == null ? 0 : known.account.heldBytes();
    }
}
