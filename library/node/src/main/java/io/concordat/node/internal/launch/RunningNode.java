package io.concordat.node.internal.launch;

import io.concordat.api.Condition;
import io.concordat.api.Group;
import io.concordat.api.StateMachine;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.MemberNames;
import io.concordat.change.internal.NamesInSettings;
import io.concordat.change.internal.settings.ReplaySettings;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.config.Membership;
import io.concordat.config.Settings;
import io.concordat.crypto.internal.NativeProvider;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ClusterFile.NodeEntry;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.FileErrors;
import io.concordat.files.NodeFile;
import io.concordat.net.NettyTransport;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.node.internal.code.FirstConfiguration;
import io.concordat.node.internal.code.IneffectiveSettings;
import io.concordat.node.internal.code.MachineCatalog;
import io.concordat.node.internal.directory.EpochFiles;
import io.concordat.node.internal.directory.NodeDirectory;
import io.concordat.node.internal.directory.NodeKeys;
import io.concordat.node.internal.forming.MemberStart;
import io.concordat.node.internal.forming.SecondCluster;
import io.concordat.node.internal.forming.SecretHolder;
import io.concordat.node.internal.forming.SelfPromotion;
import io.concordat.node.internal.http.HttpPort;
import io.concordat.node.internal.member.AddressTrial;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.node.internal.member.LastingParts;
import io.concordat.node.internal.member.MissedMove;
import io.concordat.node.internal.member.NetworkEpochs;
import io.concordat.node.internal.member.NodeEpochs;
import io.concordat.node.internal.member.NodeStores;
import io.concordat.node.internal.member.Resignation;
import io.concordat.node.internal.process.NodeShutdown;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.runtime.internal.ThreadRuntime;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.RocksDisk;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A node assembled from its directory: RocksDB, Netty, protocol, services. Several may run in one process. */
public final class RunningNode extends HostedNode {
    private static final Logger LOG = Logs.of(RunningNode.class);

    private static final long LEARNING_NANOS = 10_000_000;

    private final NetworkEpochs epochs;
    private final NodeDirectory directory;
    private final NodeShutdown shutdown;
    private final @Nullable SecretHolder secret;
    /** Held while ports are opened and closed. */
    private final Object ports = new Object();

    private @Nullable HttpPort http;
    private volatile @Nullable SelfPromotion promotion;
    private @Nullable Resignation resignation;
    private ClusterConnection.@Nullable Groups clients;
    private @Nullable ClientFile clientFile;
    private long clientsEpoch;
    private String loggedNames = "";
    private List<String> loggedWarnings = List.of();
    private volatile boolean closed;
    private volatile @Nullable String stoppedBecause;

    private RunningNode(NetworkEpochs epochs, @Nullable SecretHolder secret) throws StartRefused {
        super(epochs, true);
        this.epochs = epochs;
        this.directory = epochs.directory;

        this.secret = secret;
        this.shutdown = new NodeShutdown(epochs.parts.runtime());
    }

    /**
     * Blocks until the node serves.
     *
     * @param home a directory {@code node-I} as init writes it
     * @param failed called once, on any thread, when storage or an invariant has failed; the process should end
     * @throws ConfigRefused for invalid configuration files
     * @throws StartRefused for a directory that is foreign, damaged or held by another process, or a port that is taken
     */
    public static RunningNode start(Path home, Consumer<String> failed) throws StartRefused {
        return start(NodeFile.read(home), home, new TreeMap<>(), failed, UnaryOperator.identity());
    }

    /**
     * As above.
     *
     * @param own {@code node.toml}, or settings that replace it
     * @param machines the machines of the groups that are not made of services
     * @param customizer may change the parts of the node: tests make Byzantine nodes with it
     */
    public static RunningNode start(
            NodeFile own,
            Path home,
            SortedMap<String, Supplier<StateMachine>> machines,
            Consumer<String> failed,
            UnaryOperator<HostSetup> customizer)
            throws StartRefused {
        NodeDirectory directory = NodeDirectory.read(home, own);
        try {
            return start(directory, machines, failed, customizer);
        } catch (StartRefused e) {
            if (e.getCause() instanceof BindException && MissedMove.learn(directory)) {
                return start(NodeDirectory.read(home, own), machines, failed, customizer);
            }
            throw e;
        }
    }

    static RunningNode start(MemberStart member, Consumer<String> failed, UnaryOperator<HostSetup> customizer)
            throws StartRefused {
        return start(member.checkedFile(), member.home(), member.machines(), failed, customizer);
    }

    private static RunningNode start(
            NodeDirectory directory,
            SortedMap<String, Supplier<StateMachine>> machines,
            Consumer<String> failed,
            UnaryOperator<HostSetup> customizer)
            throws StartRefused {
        NodeFile own = directory.own();
        MachineCatalog catalog;
        NodeKeys keys;
        try {
            catalog = new MachineCatalog(machines, true);
            keys = directory.check(catalog);
            SecondCluster.requireNone(directory);
        } catch (IOException | MachineFailure e) {
            throw refused(e);
        }
        TlsCertificates certificates = directory.certificates();
        ThreadRuntime runtime = new ThreadRuntime("node-" + own.node());
        RunningNode node;
        @Nullable RocksDisk disk = null;
        @Nullable NettyTransport transport = null;
        @Nullable NetworkEpochs epochs = null;
        try {
            DataDirectory data = directory.lock(machines);
            NativeProvider.mayUnpackInto(data.path());
            if (directory.epochs().known().roster().byzantine()) {
                // Each batch costs a quorum of signatures, and without the provider the first ones are the slowest.
                NativeProvider.expectMany();
            }
            disk = directory.openDisk(data);
            Configuration first = FirstConfiguration.of(
                    directory.epochs().first(),
                    catalog,
                    disk,
                    data.changing() || directory.epochs().known().epoch() > 0);
            transport = directory.transport(first, catalog, keys, certificates, data.migrated());
            transport.bind();
            LastingParts parts = new LastingParts(
                    own.node(),
                    own.settings(),
                    catalog,
                    keys,
                    disk,
                    NodeStores.of(data),
                    transport,
                    runtime,
                    transport.counters()::values,
                    failed);
            epochs = new NetworkEpochs(parts, first, directory, data, customizer);
            epochs.begin();
            SecretHolder secret = SecretHolder.of(epochs);
            node = new RunningNode(epochs, secret);
        } catch (IOException | StartRefused | RuntimeException e) {
            release(epochs, transport, disk, runtime);
            if (e.getCause() instanceof BindException port) {
                throw new StartRefused(ErrorCode.NOT_READY, String.valueOf(port.getMessage()), port);
            } else if (e instanceof ConfigRefused invalid) {
                throw invalid;
            }
            throw refused(e);
        } catch (Error e) {
            release(epochs, transport, disk, runtime);
            throw e;
        }
        try {
            node.openFronts();
            return node;
        } catch (StartRefused | RuntimeException | Error e) {
            node.close();
            throw e;
        }
    }

    private void admitOwnClient() {
        try {
            epochs.transport.admitDirectly(ClientFile.read(directory.home().resolve(ClientFile.NAME))
                    .key()
                    .publicKey());
        } catch (
                ConfigRefused
                        e) { // A node that only replicates needs no client key. The first use of a group reports it.
            LOG.debug("node {} has no client of its own: {}", id(), e.getMessage());
        }
    }

    private void openFronts() throws StartRefused {
        admitOwnClient();
        epochs.transport.onEpochs(host::learn);
        synchronized (ports) {
            logNames();
            warnOfSettings();
            http = HttpPort.open(this, directory, entry().peerPort(), epochs.transport.budget());
            followFronts();
            promotion = SelfPromotion.start(
                    id(), directory.home(), directory.epochs().file(), epochs.known(), epochs.transport.certificates());
        }
        epochs.onChange(this::followEpoch);
        if (secret != null) {
            secret.finishJoining();
            secret.watchForOtherClusters(this::stopServing);
        }
    }

    private void stopServing(String reason) {
        LOG.error("node {} stops: {}", id(), reason);
        setup.transport().close();
        stoppedBecause = reason;
        epochs.parts.failed().accept(reason);
        close();
    }

    @Override
    protected void followEpoch() {
        synchronized (ports) {
            if (closed) {
                return;
            }
            logNames();
            warnOfSettings();
            try {
                followAddress();
                followFronts();
            } catch (StartRefused | RuntimeException e) {
                LOG.error(
                        "Node {} cannot open a port of its new configuration: {}. The node continues"
                                + " without that port. Correct the cause and restart the node.",
                        id(),
                        e.getMessage());
            }
        }
        followWithClients();
        super.followEpoch();
    }

    /** An idle client would learn nothing, and all members that it knows may be gone before its next request. */
    private synchronized void followWithClients() {
        if (clients != null && !closed) {
            EpochHistory known = epochs.known();
            clients.learn(known);
            clientsEpoch = known.epoch();
        }
    }

    /** Many lines of the log have only the number of a member. */
    private void logNames() {
        List<ClusterMember> members = epochs.known().roster().members();
        String shown = members.stream().map(MemberNames::shown).collect(Collectors.joining(", "));
        if (!shown.equals(loggedNames)
                && members.stream().anyMatch(member -> !member.name().isEmpty())) {
            LOG.info("This is node {}; the members are {}.", MemberNames.shown(member()), shown);
        }
        loggedNames = shown;
    }

    private void warnOfSettings() {
        Settings agreed = epochs.newest().settings();
        Settings own = directory.own().settings();
        List<String> groups =
                epochs.newest().groups().stream().map(GroupDefinition::name).toList();
        List<String> warnings = new ArrayList<>(IneffectiveSettings.warnings(agreed, own));
        warnings.addAll(NamesInSettings.warnings(agreed, epochs.known().roster().members(), groups));
        ReplaySettings.mistake(own, groups::contains).ifPresent(warnings::add);
        warnings.stream().filter(line -> !loggedWarnings.contains(line)).forEach(LOG::warn);
        loggedWarnings = warnings;
    }

    @Override
    public List<Condition> conditions() {
        String stopped = stoppedBecause;
        if (stopped != null) {
            return List.of(new Condition("main", Condition.FAILED, stopped));
        }
        List<Condition> conditions = new ArrayList<>(super.conditions());
        List<Integer> missing = epochs.transport.missingVoters();
        if (!missing.isEmpty()) {
            String names = missing.stream()
                    .map(node -> MemberNames.shown(epochs.known(), node))
                    .collect(Collectors.joining(", "));
            conditions.add(new Condition(
                    "main",
                    Condition.MISSING_LINK,
                    "no connection to node " + names + ", which other members have not reported as down"));
        }
        if (epochs.doubtedEpoch() > 0) {
            conditions.replaceAll(each -> each.code().equals(Condition.JOINING) ? withWayBack(each) : each);
        }
        if (conditions.stream().allMatch(Condition::isWarning) && awaitsItsVote()) {
            conditions.add(new Condition("main", Condition.JOINING, "it has caught up, but is not a voter yet"));
        }
        return List.copyOf(conditions);
    }

    private Condition withWayBack(Condition joining) {
        return new Condition(
                joining.group(),
                joining.code(),
                joining.message() + "; only the file epochs beside cluster.toml has epoch " + epochs.doubtedEpoch()
                        + ". If older copies of data/ have agreed on it, follow"
                        + " docs/use/durable-state.md#a-missing-or-older-log");
    }

    /** A learner in the place of a lost voter must not look as if the cluster could lose another one. */
    private boolean awaitsItsVote() {
        SelfPromotion byToken = promotion;
        return ((byToken != null && byToken.isTrying()) || (secret != null && secret.isJoining()))
                && configuration().roster().voter(id()).isEmpty();
    }

    private void followAddress() throws StartRefused {
        ClusterMember now = epochs.self();
        if (epochs.listening.at(now.host(), now.peerPort(), now.clientPort()).equals(epochs.listening)) {
            return;
        }
        // With the setting listen, the ports open even if the new host is another machine.
        NodeShutdown.closeEach(resignation);
        boolean follows = new AddressTrial(epochs.listening, directory.own().settings()).passes(now);
        resignation = follows ? null : new Resignation(this, epochs.newest());
        try {
            epochs.transport.listen(directory.listenOn(now, now.peerPort()), directory.listenOn(now, now.clientPort()));
        } catch (UncheckedIOException e) {
            LOG.warn(
                    "Node {} was moved to {}, and cannot listen there. Stop it, and start it on that host."
                            + " If the move was a mistake: {}",
                    MemberNames.shown(now),
                    now.host(),
                    FileErrors.describe(e));
            return;
        }
        epochs.listening = now;
        epochs.fronts.stopAll();
        NodeShutdown.closeEach(http);
        http = null;
        http = HttpPort.open(this, directory, entry().peerPort(), epochs.transport.budget());
    }

    /**
     * Marks a data directory as the original, although it was copied while the node ran or after a crash. Call it only
     * if no newer copy exists: votes and acknowledgements after the copy would be lost.
     *
     * @return the groups that were accepted; groups that are not copies, or have another state loss, are unchanged
     * @throws ConfigRefused for invalid configuration files
     * @throws StartRefused for a directory that is foreign, damaged or held by another process
     */
    public static List<String> acceptMoved(Path home) throws StartRefused {
        ClusterFile cluster = ClusterFile.read(home.resolve(ClusterFile.NAME));
        NodeFile own = NodeFile.read(home);
        List<String> accepted = new ArrayList<>();
        try {
            DataDirectory directory = DataDirectory.open(home.resolve(NodeFile.DATA), cluster.id(), own.node());
            RocksDisk disk = RocksDisk.open(directory, true);
            try {
                Membership genesis = cluster.genesis();
                Configuration newest = EpochFiles.history(home, cluster).configuration();
                for (GroupEntry group : (newest == null ? cluster : cluster.at(newest)).groups()) {
                    GroupContext context = new GroupContext(cluster.id(), group.id(), genesis.epoch());
                    if (RecordLog.acceptMoved(disk, context, own.node())) {
                        accepted.add(group.name());
                    }
                }
            } finally {
                disk.abandon();
            }
        } catch (IOException e) {
            throw refused(e);
        }
        return accepted;
    }

    /** The cluster in the epoch in which this node runs, without learners. */
    public ClusterFile cluster() {
        Configuration present = configuration();
        ClusterFile file = directory.epochs().file();
        return present.epoch() == 0 ? file : file.at(present);
    }

    /** A removed node closes its fronts. Their clients would wait there for ever, and now go to a member. */
    private void followFronts() throws StartRefused {
        if (epochs.newest().roster().member(id()).isEmpty()) {
            epochs.fronts.stopAll();
        } else {
            epochs.fronts.follow(
                    this,
                    this::withLearners,
                    node -> configuration().roster().voter(node).isPresent());
        }
    }

    /** For the fronts of services, which also run at a learner and need the address on which this node listens. */
    private ClusterFile withLearners() {
        ClusterFile present = cluster();
        List<NodeEntry> nodes = new ArrayList<>(List.of(entry()));
        configuration().roster().members().stream()
                .filter(member -> member.node() != id())
                .forEach(member -> nodes.add(ClusterFile.entry(member)));
        return present.withNodes(nodes);
    }

    /** This node, with the address on which it listens. */
    public NodeEntry entry() {
        return ClusterFile.entry(epochs.listening.withKey(epochs.self().key()));
    }

    /** Its number, and its name if it has one. */
    ClusterMember member() {
        return epochs.self();
    }

    /** A node that was down may not know it yet, so this asks the others for up to {@code patience}. */
    boolean wasRemoved(Duration patience) {
        long deadline = System.nanoTime() + patience.toNanos();
        CompletableFuture<Long> asked = epochs.transport.askForEpochs();
        Futures.await(asked, patience);
        while (epochs.known().epoch() < asked.getNow(0L) && deadline - System.nanoTime() > 0) {
            LockSupport.parkNanos(LEARNING_NANOS);
        }
        return epochs.known().roster().member(id()).isEmpty();
    }

    /** The node is a client of its cluster: it finds the leader wherever that is. */
    @Override
    public Group group(String name) {
        if (epochs.newest().types().isEmpty()) {
            number(name);
        }
        ClusterConnection.Groups own = clients();
        try {
            // A quorum may have created the group a moment ago. The client then asks the other members.
            return withOwnMember((ClientGroup) own.group(name));
        } catch (ConfigRefused e) {
            throw e.asIllegalArgument();
        }
    }

    private synchronized ClusterConnection.Groups clients() {
        if (closed) {
            throw new IllegalStateException("the node is closed");
        }
        if (clients == null) {
            Settings own = directory.own().settings();
            clients = new ClusterConnection.Groups(
                    directory.home(),
                    directory.epochs().file(),
                    new ClientIdentity(clientFile(), epochs.transport.certificates()),
                    ConfigKeys.duration(own, "client.session"),
                    ConfigKeys.duration(own, "client.timeout"));
        }
        if (clientsEpoch < epochs.known().epoch()) {
            followWithClients();
        }
        return clients;
    }

    private synchronized ClientFile clientFile() {
        if (clientFile == null) {
            clientFile = ClientFile.read(directory.home().resolve(ClientFile.NAME));
        }
        return clientFile;
    }

    @Override
    protected Bytes keyOfClient() {
        return clientFile().key().publicKey();
    }

    /** Stops cleanly: the log is synced and sealed, ports and files are free when it returns. */
    @Override
    public void close() {
        shutdown.close(jobs, this::closeClients, epochs, host, setup.runtime(), epochs.parts.stores());
    }

    private void closeClients() {
        ClusterConnection.Groups connected;
        synchronized (this) {
            closed = true;
            connected = clients;
        }
        NodeShutdown.closeEach(secret, this::closeFronts, connected);
    }

    private void closeFronts() {
        synchronized (ports) {
            NodeShutdown.closeEach(promotion, resignation, epochs.fronts, http);
        }
    }

    /** Closes all connections without notice, as a crash does, then releases the files: for demonstrations. */
    public void crash() {
        setup.transport().close();
        close();
    }

    private static void release(
            @Nullable NodeEpochs epochs,
            @Nullable NettyTransport transport,
            @Nullable RocksDisk disk,
            ThreadRuntime runtime) {
        NodeStores stores = epochs == null ? null : epochs.parts.stores();
        // Without a seal: the data may be damaged.
        NodeShutdown.closeEach(epochs, transport, runtime, stores, disk == null ? null : disk::abandon);
    }
}
