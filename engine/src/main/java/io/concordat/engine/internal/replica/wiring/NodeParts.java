package io.concordat.engine.internal.replica.wiring;

import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.clocks.ClusterClock;
import io.concordat.engine.internal.epoch.kept.NodeStorage;
import io.concordat.engine.internal.execution.readers.ReaderPool;
import io.concordat.engine.internal.execution.usage.NodeUsage;
import io.concordat.engine.internal.execution.waiting.WaitRoom;
import io.concordat.engine.internal.handover.EpochHost;
import io.concordat.engine.internal.loops.NodeLoops;
import io.concordat.engine.internal.order.intake.NodeBuffers;
import io.concordat.engine.internal.order.leading.MoveSlots;
import io.concordat.engine.internal.order.peers.NodeCrypto;
import io.concordat.engine.internal.order.peers.NodePeers;
import io.concordat.engine.internal.order.peers.PeerIncarnations;
import io.concordat.runtime.HostRuntime;
import java.util.function.Consumer;

/** What the groups of a node share. */
public final class NodeParts {
    /** For the parts that are the same in all epochs. */
    public final HostSetup setup;

    public final EpochHost epochs;
    public final NodeStorage storage;
    public final NodeLoops loops;
    public final NodePeers peers;
    public final NodeCrypto crypto;
    public final NodeBuffers buffers;
    public final ReaderPool readers;
    public final NodeUsage usage;
    public final ClusterClock clock;
    public final MoveSlots moveSlots = new MoveSlots();
    public final WaitRoom waitRoom = new WaitRoom();
    /** Stops the whole node; any thread, any number of times. */
    public final Consumer<String> failed;

    /** @param whole the newest setup with all groups, as that of group 0 */
    public NodeParts(
            NodeStorage storage,
            NodeLoops loops,
            HostSetup whole,
            PeerIncarnations incarnations,
            Consumer<String> failed) {
        HostRuntime runtime = whole.runtime();
        this.setup = storage.setup;
        this.epochs = storage.epochs;
        this.storage = storage;
        this.loops = loops;
        this.peers = new NodePeers(whole, incarnations, loops.inlineTime);
        this.crypto = new NodeCrypto(setup, epochs);
        this.buffers = new NodeBuffers(whole);
        this.readers = new ReaderPool(runtime, whole.facts().queriesAtOnce());
        this.usage = whole.facts().usage();
        this.clock = new ClusterClock(whole.self(), runtime.clock());
        this.failed = failed;
    }

    /** Takes over the limits of {@code whole}, which is a setup with all groups. */
    public void follow(HostSetup whole) {
        buffers.divide(whole);
        peers.resize(whole);
    }
}
