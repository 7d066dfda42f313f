package io.concordat.engine.internal.context;

import io.concordat.api.Condition;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.order.leading.LeaderMoves;
import io.concordat.engine.internal.order.leading.Tenures;
import io.concordat.engine.internal.state.store.StoreSpace;
import io.concordat.runtime.Budget;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The parts of one group at one node that outlast its epochs. */
public final class GroupParts {
    /** Requests may still be on their way through a replica that has left. */
    private static final long STRAGGLERS_NANOS = 30_000_000_000L;

    public final NodeParts node;
    public final int id;
    public final String name;
    public final RecordLog log;
    public final Loop loop;
    public final Conditions conditions = new Conditions();
    public final GroupCounters counters = new GroupCounters();
    public final PeerOutput peers;
    public final KeptSnapshots snapshots;
    public final KeptEpochs keptEpochs;
    public final FirstEpochPeers firstPeers;
    public final StateStanding standing;
    public final StoreSpace storeSpace;
    public final LocalReads localReads;
    public final RepairPauses repairPauses = new RepairPauses();
    public final ExecutedRuns runs;
    public final Tenures tenures = new Tenures();
    public final LeaderMoves moves = new LeaderMoves();

    /** Called after each change of role, term, leader or readiness. They must not block. */
    public final List<Runnable> roleListeners = new CopyOnWriteArrayList<>();

    private final Map<String, Loop> loops = new TreeMap<>();
    private volatile boolean removed;
    private @Nullable Budget pending; // under this

    public GroupParts(NodeParts node, OpenedGroup opened, PeerOutput peers) {
        this.node = node;
        this.id = opened.definition().id();
        this.name = opened.definition().name();
        this.log = opened.log().log();
        this.loop = node.shared().protocolLoop(id, "group-" + name);
        this.peers = peers;
        this.runs = new ExecutedRuns(node.shared().recent);
        this.standing = new StateStanding(node, id);
        this.storeSpace = new StoreSpace(name);
        this.localReads = new LocalReads(
                loop("apply"),
                node.readLoop(),
                node.setup().runtime().clock(),
                node.setup().limits());
        this.firstPeers = new FirstEpochPeers(node, name, opened.firstRules());
        this.snapshots =
                new KeptSnapshots(node, opened, loop, (to, message) -> loop.execute(() -> peers.send(to, message)));
        this.keptEpochs = new KeptEpochs(this, opened);
        snapshots.store.importOn(task -> loop("store").execute(task));
        snapshots.store.fetchWithin(node.shared().pieces);
        snapshots.store.checkpoints().warnThrough(message -> conditions.warn(Condition.OTHER_LOG, message));
        conditions.onReadinessChange(this::roleChanged);
    }

    /** As {@link io.concordat.engine.internal.state.snapshot.StoreCheckpoints#bytes}. Any thread. */
    public long storeBytes() {
        return snapshots.store.checkpoints().bytes();
    }

    /** Any thread. */
    public boolean hasLargeStore() {
        return node.epochs().isLargeStore(storeBytes());
    }

    /** For calls of the state machine: one loop for each purpose, made at its first use. */
    public synchronized Loop loop(String purpose) {
        return loops.computeIfAbsent(
                purpose,
                same -> removed
                        ? node.setup().runtime().newPooledLoop(purpose)
                        : node.shared().machineLoop(id, purpose + "-" + name));
    }

    /** The group was removed from the cluster. Its late tasks may fail from now on, and that does not stop the node. */
    public void markRemoved() {
        removed = true;
        node.shared().usage.removeGroup(id);
    }

    /** Gives the threads of a removed group back. Completes when the tasks that it has submitted have ended. */
    public CompletableFuture<Void> releaseLoops() {
        releasePending();
        List<Loop> own;
        synchronized (this) {
            own = List.copyOf(loops.values());
        }
        CompletableFuture<Void> ended = CompletableFuture.allOf(Stream.concat(own.stream(), Stream.of(node.readLoop()))
                .map(each -> CompletableFuture.runAsync(() -> {}, each))
                .toArray(CompletableFuture[]::new));
        own.forEach(node.setup().runtime()::release);
        return ended;
    }

    /**
     * Whether the group sleeps, and waits for turns. The first one only rests: it decides changes, and its own
     * heartbeats cost no more than shared ones.
     */
    public boolean sleeps() {
        return id != 0;
    }

    /**
     * The delay of a periodic task, {@code periodNanos} at most. All groups that sleep choose the same moments, so a
     * thread wakes once for all of them, and their messages to a peer leave together.
     */
    public long untilNext(long periodNanos) {
        return sleeps() ? periodNanos - Math.floorMod(node.now(), periodNanos) : periodNanos;
    }

    public void roleChanged() {
        roleListeners.forEach(Runnable::run);
    }

    /** What this group may hold for clients in the epoch of {@code setup}. */
    public synchronized Budget pendingBudget(HostSetup setup) {
        releasePending();
        pending = node.shared().pending(setup);
        return pending;
    }

    /** A replica that has left drops requests without giving their bytes back, and the node's budget outlasts it. */
    private synchronized void releasePending() {
        Budget old = pending;
        if (old != null) {
            Runnable release = () -> old.giveBack(old.taken());
            Loop lasting = loop;
            lasting.execute(() -> {
                release.run();
                lasting.schedule(STRAGGLERS_NANOS, release);
            });
        }
    }

    /** Stops the whole node. Any thread, any number of times. */
    public void fail(String reason) {
        peers.stop();
        if (!removed) {
            node.failed().accept("group " + name + ": " + reason);
        }
    }
}
