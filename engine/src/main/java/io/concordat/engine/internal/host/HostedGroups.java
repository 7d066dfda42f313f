package io.concordat.engine.internal.host;

import io.concordat.api.Condition;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.epoch.kept.NodeStorage;
import io.concordat.engine.internal.epoch.start.OpenedGroup;
import io.concordat.engine.internal.epoch.start.ReplicaStart;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.group.NoReplica;
import io.concordat.engine.internal.handover.EpochHost;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.Watermark;
import io.concordat.engine.internal.loops.NodeLoops;
import io.concordat.engine.internal.order.peers.PeerIncarnations;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.engine.internal.replica.idle.IdleGroups;
import io.concordat.engine.internal.replica.idle.SharedHeartbeats;
import io.concordat.engine.internal.replica.wiring.NodeParts;
import io.concordat.error.StartRefused;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.internal.SideBySide;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.Transport.PeerHello;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The groups of a node. Group 0 decides changes: the others follow it, and groups are added and
 * erased as it enters an epoch. Thread-safe.
 */
public final class HostedGroups {
    /** A handover costs about twice as much as an election, which counts three times. */
    private static final int WEIGHT_OF_A_HANDOVER = 6;

    private final NodeParts node;
    private final IdleGroups idle;
    private final GroupOpener opener;
    final RemovedGroups removed;
    private final HandoverQueue handovers;
    private final SortedMap<Integer, GroupHost> groups = new ConcurrentSkipListMap<>();
    private final OtherLogWatch otherLogs;
    final HoldVotes holds;
    private final GroupHost.Owner owner = new FromGroups();
    private volatile EpochHistory decided;
    private volatile Configuration configuration;
    private volatile HostSetup newest;

    private volatile boolean diskFull;
    private boolean closed; // under this
    private long settled; // under this

    private HostedGroups(NodeParts node, IdleGroups idle, GroupOpener opener, List<OpenedGroup> opened) {
        this.node = node;
        this.idle = idle;
        this.opener = opener;
        this.otherLogs = new OtherLogWatch(groups.values(), node.storage.writer, node.loops.reading);
        this.holds = new HoldVotes(groups, node.loops.reading);
        this.removed = new RemovedGroups(node.storage);
        this.handovers = new HandoverQueue(Math.max(1, node.epochs.electionTurns() / WEIGHT_OF_A_HANDOVER));
        this.newest = node.setup;
        EpochHistory stored = opened.get(0).known();
        EpochHistory beside = node.epochs.known();
        this.decided = beside.epoch() > stored.epoch() && beside.configuration() != null ? beside : stored;
        this.configuration = Objects.requireNonNullElse(stored.configuration(), node.epochs.first());
        node.peers.incarnations.follow(decided);
        if (stored.epoch() > beside.epoch()) {
            node.epochs.learned(stored);
        }
        opened.forEach(group -> groups.put(group.definition().id(), new GroupHost(node, idle, group, owner)));
        queueHandovers();
    }

    /** Opens every group's log and state. Blocks. {@code failed} stops the node; any thread, any number of times. */
    public static HostedGroups open(HostSetup setup, EpochHost epochs, Consumer<String> failed) throws StartRefused {
        HostRuntime runtime = setup.runtime();
        // Never 0: that means "unknown" on the wire.
        long incarnation = runtime.random().nextLong() | 1;
        GroupOpener opener = new GroupOpener(setup, epochs, incarnation);
        List<OpenedGroup> opened = opener.openAll();
        List<RecordLog> logs = opened.stream().map(group -> group.log().log()).toList();
        Watermark.OwnIncarnations starts = logs.stream()
                .map(RecordLog::starts)
                .max(Comparator.comparingLong(Watermark.OwnIncarnations::boot))
                .orElseThrow(() -> new IllegalArgumentException("a node without groups"));
        PeerIncarnations incarnations = new PeerIncarnations(
                setup,
                incarnation,
                starts,
                logs.stream().flatMap(log -> log.peers().stream()).toList());
        ReplicaStart main = opened.get(0).start();
        // The log of group 0 may be ahead of the files from which the setup was made.
        HostSetup whole =
                main != null && main.history().epoch() > setup.genesis().epoch() ? main.setup() : setup;
        NodeLoops loops = new NodeLoops(runtime);
        NodeStorage storage = new NodeStorage(setup, epochs, opener.confirmed, loops.reading);
        NodeParts node = new NodeParts(storage, loops, whole, incarnations, failed);
        return new HostedGroups(
                node, new IdleGroups(setup, incarnations, node.buffers, epochs.electionTurns()), opener, opened);
    }

    public void start() {
        otherLogs.start();
        groups.values().forEach(GroupHost::start);
        learn(decided.whole());
    }

    public NodeParts node() {
        return node;
    }

    public NodeStorage storage() {
        return node.storage;
    }

    private long now() {
        return node.setup.runtime().clock().monotonicNanos();
    }

    public SharedHeartbeats heartbeats() {
        return idle.heartbeats();
    }

    /** By their numbers. */
    public Collection<GroupHost> all() {
        return groups.values();
    }

    public SortedMap<Integer, String> names() {
        SortedMap<Integer, String> names = new TreeMap<>();
        groups.forEach((id, group) -> names.put(id, group.name()));
        return names;
    }

    public @Nullable GroupHost get(int id) {
        return groups.get(id);
    }

    /** No group is added any more. Returns all of them. */
    public synchronized List<GroupHost> close() {
        closed = true;
        removed.close();
        return List.copyOf(groups.values());
    }

    public List<RecordLog> logs() {
        return groups.values().stream().map(group -> group.storage.log).toList();
    }

    /** The newest history of group 0 that has its configuration. */
    public EpochHistory history() {
        return decided;
    }

    /** In which group 0 runs. */
    public Configuration configuration() {
        return configuration;
    }

    /** The setup of the newest epoch that group 0 has prepared for. */
    public HostSetup setup() {
        return newest;
    }

    public void learn(EpochUpdate update) {
        GroupHost deciding = groups.get(0);
        if (deciding != null
                && node.epochs.changes()
                && (!update.certificates().isEmpty() || update.configuration() != null)) {
            deciding.learn(update);
        }
    }

    /** Stores the start in the latest hello of a peer, and heeds its proof that this node's disk was rolled back. */
    public void examine(int peer) {
        PeerHello theirs = node.peers.incarnations.helloOf(peer);
        if (theirs == null) {
            return;
        }
        Watermark.PeerIncarnation met = node.peers.incarnations.met(peer, theirs);
        if (met != null) {
            logs().forEach(log -> node.storage.writer.peerStarted(log, met));
        }
        String rollback = node.peers.incarnations.rolledBack(peer, theirs.seen());
        if (rollback != null) {
            groups.values().forEach(group -> group.rolledBack(rollback));
        }
    }

    public void diskSpace(boolean full) {
        diskFull = full;
        groups.values().forEach(group -> group.diskSpace(full));
    }

    /** A store may have its own volume, whose lack of space holds up only the groups on it. May block. */
    void checkStoreSpace(long reserve) {
        for (GroupHost group : groups.values()) {
            if (group.storage.storeSpace.check(reserve)) {
                group.diskSpace(diskFull);
            }
        }
    }

    /** Whether this node knows that the group with this number was removed. */
    public boolean hasRemoved(int id) {
        Configuration known = decided.configuration();
        return known != null && known.hasRemoved(id);
    }

    /**
     * For a group that this node does not host. A client may hear of a new group before this node does, and may miss a
     * removal. Returns false if no client can have heard of such a group.
     */
    public boolean answersFor(ClientConnection client, Frame frame) {
        Configuration known = newestKnown();
        String name = known.group(frame.group()).map(GroupDefinition::name).orElse("");
        if (known.hasRemoved(frame.group())) {
            NoReplica.answerForRemoved(client, frame, node.setup, known.epoch());
        } else if (!name.isEmpty() || (!known.types().isEmpty() && frame.group() > known.lastGroup())) {
            NoReplica.answer(
                    client,
                    frame,
                    () -> NoReplica.status(
                            node.setup, name, new TreeMap<>(Map.of(Condition.JOINING, NoReplica.WAITS))));
        } else {
            return false;
        }
        return true;
    }

    private Configuration newestKnown() {
        return Objects.requireNonNullElse(decided.configuration(), node.epochs.first());
    }

    /** Takes {@code history} as the newest one, and stops the groups that it has removed. */
    private synchronized void decide(EpochHistory history) {
        Configuration before = newestKnown();
        decided = history;
        for (GroupHost group : closed ? List.<GroupHost>of() : groups.values()) {
            if (hasRemoved(group.id)) {
                groups.remove(group.id);
                removed.stop(group, before, history.epoch());
            }
        }
        queueHandovers();
    }

    private boolean isBehind(GroupHost group) {
        EpochHistory entered = group.entry.entered();
        return entered == null || entered.epoch() < newestKnown().epochOf(group.id);
    }

    private void queueHandovers() {
        handovers.begin(
                groups.values().stream()
                        .filter(group -> group.id != 0 && group.entry.entered() != null && isBehind(group))
                        .map(group -> group.id)
                        .toList(),
                now());
    }

    /**
     * Adds the groups that begin with {@code next} or before, and records on disk that they are new here. They start
     * when group 0 has entered the epoch. So while its log is intact and in an earlier one, they have promised nothing.
     */
    private void addGroups(EpochHistory next, boolean stateLost, Runnable then) throws IOException {
        for (int id : List.copyOf(opener.ahead.keySet())) {
            Configuration last = hasRemoved(id) ? opener.ahead.remove(id) : null;
            if (last != null) {
                removed.discard(id, last, opener.forErasure(id, node.peers.incarnations.starts()));
            }
        }
        Configuration with = Objects.requireNonNull(next.configuration());
        for (GroupDefinition group : with.groups()) {
            GroupHost waiting = group.since() > configuration.epoch() ? groups.get(group.id()) : null;
            if (stateLost && waiting != null) {
                waiting.rolledBack("the disk was found to be an older copy while this group was added");
            }
        }
        List<GroupDefinition> added = with.groups().stream()
                .filter(group -> !groups.containsKey(group.id()) && !hasRemoved(group.id()))
                .toList();
        added.forEach(group -> opener.ahead.remove(group.id()));
        // Creating a group's files waits for several syncs.
        List<CompletableFuture<Void>> recorded = SideBySide.map(
                added,
                node.epochs.openingThreads(),
                group -> add(
                        opener.unbegun(
                                group,
                                next.forGroup(group.id(), group.since()),
                                node.peers.incarnations.starts(),
                                stateLost ? RecordLog.Past.LOST : RecordLog.Past.NONE),
                        with));
        CompletableFuture<Void> unused = CompletableFuture.allOf(recorded.toArray(CompletableFuture[]::new))
                .thenRun(then);
    }

    private synchronized CompletableFuture<Void> add(OpenedGroup opened, Configuration with) {
        CompletableFuture<Void> recorded = new CompletableFuture<>();
        if (closed) {
            return recorded;
        }
        if (hasRemoved(opened.definition().id())) {
            removed.discard(opened.definition().id(), with, opened.log().log());
            return CompletableFuture.completedFuture(null);
        }
        GroupHost group = new GroupHost(node, idle, opened, owner);
        groups.put(opened.definition().id(), group);
        otherLogs.watch(group);
        group.diskSpace(diskFull);
        RecordLog log = opened.log().log();
        node.storage.writer.submit(
                log,
                new LogWrite(log.nextIoSeq(), EpochRecords.deleteAll(), HardState.INITIAL, null),
                new LogWriter.Listener() {
                    @Override
                    public void written(long ioSeq) {
                        recorded.complete(null);
                    }

                    @Override
                    public void failed(long ioSeq, String reason) {
                        group.health.fail("its first write failed: " + reason + "; check the disk before a restart");
                    }
                });
        return recorded;
    }

    void abandonListeners(Predicate<HostSetup.HostedGroup> of, String reason) {
        for (HostSetup.HostedGroup group : setup().groups()) {
            ChangeFeed changes = group.changes();
            if (changes != null && of.test(group)) {
                changes.abandon(reason);
            }
        }
    }

    private final class FromGroups implements GroupHost.Owner {
        @Override
        public EpochHistory decided() {
            return decided;
        }

        @Override
        public void learned(EpochHistory history) {
            if (history.group() == 0 && history.epoch() > decided.epoch()) {
                decide(history);
                node.peers.incarnations.follow(history);
                // A node that was away or wiped is greeted under keys that it learns of only now.
                history.roster().members().forEach(member -> examine(member.node()));
                node.epochs.learned(history);
                groups.values().stream().filter(HostedGroups.this::isBehind).forEach(GroupHost::wake);
            }
        }

        @Override
        public boolean admits(int group) {
            return handovers.admits(group, now());
        }

        @Override
        public void entered(int group, long epoch) {
            int next = epoch == newestKnown().epochOf(group) ? handovers.entered(group, now()) : 0;
            GroupHost admitted = next == 0 ? null : groups.get(next);
            if (admitted != null) {
                admitted.wake();
            }
        }

        @Override
        public void prepare(EpochHistory next, boolean stateLost, Consumer<HostSetup> then) {
            // The pool may be busy with the snapshots of other groups, so it gets only what may wait for the disk.
            boolean writes = next.group() == 0 || configuration.epoch() == 0;
            Executor executor = writes ? node.setup.runtime().pool() : Runnable::run;
            executor.execute(() -> {
                try {
                    HostSetup setup = node.epochs.setup(Objects.requireNonNull(next.configuration()));
                    if (writes) {
                        node.epochs.raiseFormat();
                    }
                    if (next.group() == 0) {
                        newest = setup;
                        node.follow(setup);
                        groups.values().forEach(GroupHost::sharesChanged);
                        addGroups(next, stateLost, () -> then.accept(setup));
                    } else {
                        then.accept(setup);
                    }
                } catch (StartRefused | IOException | RuntimeException e) {
                    node.failed.accept("the node cannot enter epoch " + next.epoch() + ": " + e.getMessage());
                }
            });
        }

        @Override
        public void held() {
            holds.reviewSoon();
        }

        @Override
        public void left(int group) {
            abandonListeners(each -> each.id() == group, "this node was removed from the cluster");
        }

        @Override
        public void progressed() {
            synchronized (HostedGroups.this) {
                GroupHost deciding = groups.get(0);
                EpochHistory entered = deciding == null ? null : deciding.entry.entered();
                Configuration now = entered == null ? null : entered.configuration();
                if (now == null || closed) {
                    return;
                }
                if (now.epoch() > configuration.epoch()) {
                    configuration = now;
                    removed.entered(now);
                    for (GroupHost group : groups.values()) {
                        if (now.group(group.id).isPresent()) {
                            CompletableFuture<Void> unused =
                                    removed.storeFree(group.name()).thenRun(group::start);
                        }
                    }
                    node.epochs.entered(now);
                }
                if (now.epoch() > settled
                        && groups.values().stream().allMatch(group -> settledIn(group, now.epochOf(group.id)))) {
                    settled = now.epoch();
                    node.epochs.settled(now);
                }
            }
        }

        private static boolean settledIn(GroupHost group, long epoch) {
            Replica replica = group.current.get();
            return replica != null && replica.epoch.history().epoch() == epoch && replica.settled();
        }
    }
}
