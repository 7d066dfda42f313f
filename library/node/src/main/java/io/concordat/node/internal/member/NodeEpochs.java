package io.concordat.node.internal.member;

import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.parts.Abilities;
import io.concordat.change.internal.settings.LocalOverrides;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.HostSetup.HostedGroup;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.execution.usage.NodeUsage;
import io.concordat.engine.internal.handover.EpochHost;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.error.internal.Advice;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.FileErrors;
import io.concordat.memory.internal.Consequences;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.node.internal.code.IneffectiveSettings;
import io.concordat.node.internal.directory.NodeDirectory;
import io.concordat.node.internal.meters.NodeGauge;
import io.concordat.platform.internal.DescriptorBudget;
import io.concordat.remote.internal.Protocols;
import io.concordat.storage.RocksDisk;
import io.concordat.storage.internal.store.StoreDirectory;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.io.SyncFailedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Gives the engine the parts of a node for each epoch, and keeps its keys and its history. Thread-safe. */
public abstract class NodeEpochs implements EpochHost, AutoCloseable {
    private static final Logger LOG = Logs.of(NodeEpochs.class);
    private static final String ELECTION_TIMEOUT = "raft.election-timeout";
    /** The syncs and signatures of an election do not get cheaper. */
    private static final int MOST_TURNS_FACTOR = 4;

    private static final List<String> BUILT_IN_SERVICES = List.of("counter", "lock", "limiter", "etcd");

    public final LastingParts parts;
    final NodeUsage usage = new NodeUsage();
    private final Configuration first;
    private final ProcessFacts facts;
    private final ChangeFeed firstFeed;
    private final Map<Integer, Feed> feeds = new ConcurrentHashMap<>();
    /** Held while files are written, so that none changes after the directory was sealed. */
    private final Object writing = new Object();

    private volatile EpochHistory known;
    private volatile @Nullable Made made;
    private volatile long spareHeap;
    private volatile Settings measured = Settings.NONE;
    private volatile Runnable onChange = () -> {};
    private volatile Consumer<Configuration> programCheck = next -> {};
    private @Nullable Executor background;
    private volatile long doubtedEpoch;
    private long storedEpoch;
    private boolean closed;

    public NodeEpochs(LastingParts parts, Configuration first, EpochHistory known, boolean tls) {
        this.parts = parts;
        this.first = first;
        this.known = known;
        this.facts = new ProcessFacts(tls, parts, () -> spareHeap, usage);
        this.firstFeed = new ChangeFeed(ConfigKeys.bytes(parts.own(), "changes.kept-bytes"));
    }

    /** The machines of a group as the engine gets them. */
    public abstract Supplier<StateMachine> watched(GroupDefinition group, Supplier<StateMachine> machines);

    /** Whether programs can listen to the group. */
    public abstract boolean keepsChanges(GroupDefinition group);

    /** Logs a warning if the JVM has too little heap, and returns what no limit claims. */
    public abstract long spareHeap(NodeHeap heap);

    /** As {@link NodeHeap#bufferShare}. */
    public abstract double bufferShare(NodeHeap heap);

    /** Makes {@code history} durable. */
    public abstract void store(EpochHistory history) throws IOException;

    /**
     * The known epoch does not come from this data directory. If older copies have agreed on it, this log can never
     * enter it, and the operator must be able to take it back. So it is not stored before the log has entered it.
     */
    final void doubtKnownEpoch() {
        doubtedEpoch = known.epoch();
    }

    /** 0 for none. */
    public final long doubtedEpoch() {
        return doubtedEpoch;
    }

    /** Call it before the engine starts, when the directory is locked. */
    public final void begin() throws IOException {
        LocalOverrides.in(parts.own())
                .forEach((key, value) -> LOG.warn(
                        "This node runs with {} = {} in place of the agreed value. Correct the agreed value with"
                                + " `concordat config set`, then remove the override.",
                        key,
                        value));
        measureHeap(newest());
        synchronized (writing) {
            storeKnown();
        }
    }

    @Override
    public final Configuration first() {
        return first;
    }

    @Override
    public final EpochHistory known() {
        return known;
    }

    /** The configuration of the newest known epoch. */
    public final Configuration newest() {
        return Objects.requireNonNullElse(known.configuration(), first);
    }

    @Override
    public final boolean isBuiltIn(int group) {
        return newest().group(group)
                .map(GroupDefinition::services)
                .filter(names -> !names.isEmpty() && BUILT_IN_SERVICES.containsAll(names))
                .isPresent();
    }

    /** Each group asks, and a setup lists all groups. So they share one, or time and heap would be quadratic. */
    @Override
    public HostSetup setup(Configuration configuration) throws StartRefused {
        long knownEpoch = known.epoch();
        Made last = made;
        if (last == null
                || last.knownEpoch() != knownEpoch
                || !last.configuration().equals(configuration)) {
            last = new Made(configuration, knownEpoch, newSetup(configuration));
            made = last;
        }
        return last.setup();
    }

    /** The key in {@code setup} depends on {@code knownEpoch}. */
    private record Made(Configuration configuration, long knownEpoch, HostSetup setup) {}

    private HostSetup newSetup(Configuration configuration) throws StartRefused {
        try {
            ConfigurationChecks.ofStart(configuration);
            parts.machines().requireTypes(configuration);
            List<HostedGroup> groups = new ArrayList<>();
            for (GroupDefinition group : configuration.groups()) {
                Supplier<StateMachine> machines = parts.machines().select(group, configuration);
                groups.add(new HostedGroup(
                        group.id(),
                        group.name(),
                        watched(group, parts.stores().bind(group.name(), machines)),
                        keepsChanges(group) && !newest().hasRemoved(group.id()) ? feedOf(group) : null));
            }
            EpochStart epoch = EpochStart.of(configuration)
                    .withSettings(LocalOverrides.beside(configuration.settings(), parts.own()));
            Limits limits = ConfigKeys.limits(configuration.settings());
            double share = bufferShare(heapOf(configuration));
            if (share < 1) {
                long pending = (long) (share * groups.size() * limits.pendingBytes());
                long ofNode = Math.max(pending, limits.pendingBytes());
                epoch = epoch.withPendingOfNode(ofNode);
                limits = limits.with(Map.of("entryCacheBytes", (int) (share * limits.entryCacheBytes())));
            }
            return new HostSetup(
                    parts.self(),
                    known.cluster(),
                    configuration.membership(),
                    configuration.settings().flag("signatures", true),
                    epoch,
                    limits,
                    Protocols.named(configuration.roster().protocol()),
                    groups,
                    parts.disk(),
                    parts.transport(),
                    parts.runtime(),
                    new Ed25519Signer(key(configuration).seed()),
                    new Ed25519Verifier(),
                    facts);
        } catch (ConfigRefused e) {
            throw HostedNode.refused(e);
        }
    }

    private record Feed(String group, ChangeFeed changes) {}

    private ChangeFeed feedOf(GroupDefinition group) {
        return feeds.computeIfAbsent(group.id(), id -> new Feed(group.name(), firstFeed.sibling()))
                .changes();
    }

    @Override
    public final @Nullable Supplier<StateMachine> machinesOfRemoved(GroupDefinition group, Configuration last) {
        Supplier<StateMachine> machines = parts.machines().ofRemoved(group, last);
        return machines == null ? null : parts.stores().bind(group.name(), machines);
    }

    /** The key of an earlier epoch may be deleted. Nothing needs a signature of that epoch then. */
    private Ed25519Key key(Configuration configuration) {
        EpochHistory history = known;
        ClusterMember self = configuration.roster().member(parts.self()).orElse(null);
        if (self != null && (configuration.epoch() >= history.epoch() || signer(self.key()) != null)) {
            return parts.keys().of(self, configuration.epoch());
        }
        return parts.keys().of(Objects.requireNonNull(NodeDirectory.lastOf(parts.self(), history)), history.epoch());
    }

    @Override
    public final @Nullable Signer signer(Bytes publicKey) {
        Ed25519Key key = parts.keys().find(publicKey);
        return key == null ? null : new Ed25519Signer(key.seed());
    }

    /**
     * A Raft group spends much of its turn waiting for heartbeats. With slower timers, more groups fit into the
     * same CPU time.
     */
    @Override
    public final int electionTurns() {
        if (newest().roster().byzantine()) {
            return ELECTION_TURNS;
        }
        Settings agreed = newest().settings();
        long slower = ConfigKeys.duration(agreed, ELECTION_TIMEOUT)
                .dividedBy(ConfigKeys.duration(Settings.NONE, ELECTION_TIMEOUT));
        boolean beatsFollow = agreed.text("raft.heartbeat-interval", "").isEmpty();
        return ELECTION_TURNS * (beatsFollow ? (int) Math.max(1, Math.min(MOST_TURNS_FACTOR, slower)) : 1);
    }

    @Override
    public final Abilities abilities() {
        return parts.machines().abilities();
    }

    @Override
    public final void check(Configuration next) throws StartRefused {
        try {
            ConfigurationChecks.ofStart(next);
            ConfigurationChecks.ofChange(next);
            if (next.groups().stream().anyMatch(group -> group.services().contains("etcd"))) {
                IneffectiveSettings.refuseNew(newest().settings(), next.settings());
            }
            ConfigKeys.checkNewLimits(newest().settings(), next.settings());
            checkHere(next);
            programCheck.accept(next);
            long heap = Runtime.getRuntime().maxMemory();
            ConfigRefused.planned(() -> MemoryPlan.ofCommands(newest().settings(), next.settings(), heap));
        } catch (ConfigRefused e) {
            throw HostedNode.refused(e);
        }
    }

    /** {@code check} throws {@link ConfigRefused} for a configuration that the node's program has not prepared for. */
    final void checkChangesWith(Consumer<Configuration> check) {
        programCheck = check;
    }

    /** The metrics that only this kind of node has. */
    List<NodeGauge> gauges() {
        return List.of();
    }

    /** The checks that depend on the kind of node. Throws {@link ConfigRefused}. */
    void checkHere(Configuration next) throws StartRefused {}

    @Override
    public Bytes newKey() throws IOException {
        synchronized (writing) {
            if (closed) {
                throw new IOException("the node is closed");
            }
            try {
                return parts.keys().unused(known, parts.self()).publicKey();
            } catch (SyncFailedException e) {
                stopNode(e);
                throw e;
            }
        }
    }

    @Override
    public void learned(EpochHistory history) {
        known = history;
        feeds.forEach((id, feed) -> {
            if (newest().hasRemoved(id) && feeds.remove(id, feed)) {
                feed.changes().removed(feed.group());
            }
        });
        write(this::storeKnown);
        changed();
    }

    private void storeKnown() throws IOException {
        EpochHistory history = known;
        if (history.epoch() > Math.max(storedEpoch, doubtedEpoch)) {
            store(history);
            storedEpoch = history.epoch();
        }
    }

    @Override
    public final void entered(Configuration configuration) {
        measureHeap(configuration);
        changed();
    }

    private void measureHeap(Configuration configuration) {
        spareHeap = spareHeap(heapOf(configuration));
        Consequences.beyondSnapshots(measured, configuration.settings()).forEach(LOG::warn);
        measured = configuration.settings();
    }

    private NodeHeap heapOf(Configuration configuration) {
        boolean keeps = configuration.groups().stream().anyMatch(this::keepsChanges);
        return NodeHeap.of(configuration, parts.own(), keeps);
    }

    @Override
    public void checkNewStore(String group) throws StartRefused {
        String error = DescriptorBudget.ofProcess().validateStores(StoreDirectory.openCount());
        if (error != null) {
            throw new StartRefused(
                    ErrorCode.USAGE,
                    Advice.with(
                            "group " + group + ": " + error,
                            "Restart the members with a higher limit on open files (ulimit -n), 20 more for each store,"
                                    + " or remove groups."));
        }
    }

    @Override
    public void settled(Configuration configuration) {
        if (configuration.epoch() >= doubtedEpoch) {
            doubtedEpoch = 0;
        }
        write(() -> {
            // A start must find the epoch that enrols the remaining key.
            storeKnown();
            parts.keys().retire(known, parts.self(), configuration.epoch());
        });
    }

    /** {@code listener} runs on a thread of the node, after an epoch was learned or entered. It may wait. */
    public final void onChange(Runnable listener) {
        onChange = listener;
        if (known.epoch() > 0) {
            changed();
        }
    }

    private void changed() {
        background().execute(() -> onChange.run());
    }

    private interface Write {
        void run() throws IOException;
    }

    private void write(Write write) {
        background().execute(() -> writeNow(write));
    }

    private void writeNow(Write write) {
        synchronized (writing) {
            try {
                if (!closed) {
                    write.run();
                }
            } catch (SyncFailedException e) {
                stopNode(e);
            } catch (IOException e) {
                LOG.warn(
                        "The files of epoch {} cannot be written: {}. The node continues, and tries again at the next"
                                + " change or start.",
                        known.epoch(),
                        FileErrors.describe(e));
            }
        }
    }

    /** The engine watches the disk. Only a node with a real disk has files to sync. */
    private void stopNode(SyncFailedException cause) {
        if (parts.disk() instanceof RocksDisk disk) {
            disk.syncFailed(cause);
        }
    }

    /** A cluster that never changes needs no thread for it. */
    private synchronized Executor background() {
        if (background == null) {
            background = parts.runtime().newLoop("epochs");
        }
        return background;
    }

    /** Writes what is pending. Call it before the disk is closed. */
    @Override
    public final void close() {
        synchronized (writing) {
            writeNow(this::storeKnown);
            closed = true;
        }
    }
}
