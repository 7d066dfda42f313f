package io.concordat.engine.internal.replica.wiring;

import io.concordat.api.Condition;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.apply.ApplyParts;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.epoch.kept.KeptSnapshots;
import io.concordat.engine.internal.epoch.start.FirstEpochPeers;
import io.concordat.engine.internal.epoch.start.OpenedGroup;
import io.concordat.engine.internal.execution.ExecutedRuns;
import io.concordat.engine.internal.execution.readers.LocalReads;
import io.concordat.engine.internal.execution.waiting.WaitingCalls;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.loops.GroupLoops;
import io.concordat.engine.internal.order.leading.LeaderMoves;
import io.concordat.engine.internal.order.leading.Tenures;
import io.concordat.engine.internal.order.peers.PeerOutput;
import io.concordat.pacing.internal.Budget;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The parts of one group at one node that outlast its epochs. */
public final class GroupParts {
    /** Requests may still be on their way through a replica that has left. */
    private static final long STRAGGLERS_NANOS = 30_000_000_000L;

    public final NodeParts node;
    public final GroupLoops loops;
    public final ReplicaHealth health;
    public final GroupStorage storage;
    public final PeerOutput peers;
    public final FirstEpochPeers firstPeers;
    public final LocalReads localReads;
    public final WaitingCalls waits;
    public final ExecutedRuns runs;
    public final Tenures tenures = new Tenures();
    public final LeaderMoves moves = new LeaderMoves();
    /** Whether the group has executed the notice of this process's run. */
    public final AtomicBoolean runAnnounced = new AtomicBoolean();

    private @Nullable Budget pending; // under this

    public GroupParts(NodeParts node, OpenedGroup opened, PeerOutput peers) {
        int id = opened.definition().id();
        String name = opened.definition().name();
        HostSetup setup = node.setup;
        this.node = node;
        this.loops = new GroupLoops(node.loops, id, name);
        this.peers = peers;
        this.runs = new ExecutedRuns(node.buffers.recent);
        this.health = new ReplicaHealth(
                name, new StateStanding(setup.disk(), loops.reading, id), node.storage.confirmed, this::fail);
        this.localReads =
                new LocalReads(loops.of("apply"), loops.reading, setup.runtime().clock(), setup.limits());
        this.waits = new WaitingCalls(loops.of("apply"), setup.runtime().clock(), node.waitRoom);
        this.firstPeers = new FirstEpochPeers(setup.transport(), node.peers.incarnations, name, opened.firstRules());
        KeptSnapshots snapshots = new KeptSnapshots(
                setup,
                opened,
                loops.protocol,
                (to, message) -> loops.protocol.execute(() -> peers.send(to, message)),
                peer -> node.peers.peer(peer).transfers);
        this.storage = new GroupStorage(node.storage, opened, snapshots);
        storage.store.importOn(task -> loops.of("store").execute(task));
        storage.store.checkpoints().warnThrough(message -> health.conditions.warn(Condition.OTHER_LOG, message));
    }

    public ApplyParts.Lasting forApplying() {
        ApplyParts.Shared shared = new ApplyParts.Shared(
                node.setup, node.buffers, node.readers, node.usage, node.loops.inlineTime, node.crypto.verifier);
        return new ApplyParts.Lasting(shared, storage, health, loops, peers, localReads, waits, runs);
    }

    /** The group was removed from the cluster. Its late tasks may fail from now on, and that does not stop the node. */
    public void markRemoved() {
        loops.markRemoved();
        node.usage.removeGroup(storage.id);
    }

    /** Gives the memory and the threads of a removed group back. Completes when its tasks have ended. */
    public CompletableFuture<Void> release() {
        releasePending();
        return loops.release();
    }

    /** What this group may hold for clients in the epoch of {@code setup}. */
    public synchronized Budget pendingBudget(HostSetup setup) {
        releasePending();
        pending = node.buffers.pending(setup);
        return pending;
    }

    /** A replica that has left drops requests without giving their bytes back, and the node's budget outlasts it. */
    private synchronized void releasePending() {
        Budget old = pending;
        if (old != null) {
            Runnable release = () -> old.giveBack(old.taken());
            Loop lasting = loops.protocol;
            lasting.execute(() -> {
                release.run();
                lasting.schedule(STRAGGLERS_NANOS, release);
            });
        }
    }

    private void fail(String reason) {
        peers.stop();
        if (!loops.isRemoved()) {
            node.failed.accept("group " + health.name + ": " + reason);
        }
    }
}
