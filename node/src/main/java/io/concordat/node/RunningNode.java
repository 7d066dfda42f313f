package io.concordat.node;

import com.sun.management.OperatingSystemMXBean;
import io.concordat.api.Group;
import io.concordat.api.StateMachine;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.config.Membership;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.HostSetup.HostedGroup;
import io.concordat.engine.internal.execution.ExecutionRules;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ClusterFile.NodeEntry;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.FileErrors;
import io.concordat.files.HeapBudget;
import io.concordat.files.NodeFile;
import io.concordat.net.Ed25519Key;
import io.concordat.net.NettyTransport;
import io.concordat.net.Security;
import io.concordat.net.Security.PinnedTrust;
import io.concordat.remote.ClusterConnection;
import io.concordat.remote.Protocols;
import io.concordat.runtime.ThreadRuntime;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.RocksDisk;
import io.concordat.storage.Volume;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A node assembled from its directory: RocksDB, Netty, protocol, services. Several may run in one process. */
public final class RunningNode extends HostedNode {
    private final Path home;
    private final Settings own;
    private final ClusterFile cluster;
    private final NodeShutdown shutdown;
    private volatile @Nullable HttpPort http;
    private volatile @Nullable ServiceFronts fronts;
    private ClusterConnection.@Nullable Groups clients;
    private boolean closed;

    private RunningNode(Path home, Settings own, ClusterFile cluster, HostSetup setup, ThreadRuntime runtime)
            throws StartRefused {
        super(setup);
        this.shutdown = new NodeShutdown(runtime);
        this.home = home;
        this.own = own;
        this.cluster = cluster;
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
     * @param machines of the groups that are not made of services
     * @param customizer may change the parts of the node: tests make Byzantine nodes with it
     */
    static RunningNode start(
            NodeFile own,
            Path home,
            SortedMap<String, Supplier<StateMachine>> machines,
            Consumer<String> failed,
            UnaryOperator<HostSetup> customizer)
            throws StartRefused {
        ClusterFile cluster = ClusterFile.read(home.resolve(ClusterFile.NAME));
        NodeEntry entry = cluster.node(own.node());
        Protocols.checkSettings(cluster.protocol(), cluster.settings());
        HeapBudget.check(cluster.settings(), cluster.groups().size(), own.heapBytes());
        ServiceFronts fronts = new ServiceFronts(home, own.settings());
        List<HostedGroup> groups = StateMachines.groups(cluster, machines, own.settings(), fronts);
        long spareHeap = NodeHeap.of(cluster.settings(), own.settings(), groups).check(own.heapBytes());
        Ed25519Key key = key(home, entry);
        if (cluster.nodes().size() == 1) {
            requireData(home.resolve(NodeFile.DATA));
        }
        ThreadRuntime runtime = new ThreadRuntime("node-" + entry.node());
        RunningNode node;
        @Nullable RocksDisk disk = null;
        @Nullable NettyTransport transport = null;
        try {
            DataDirectory directory = DataDirectory.open(home.resolve(NodeFile.DATA), cluster.id(), own.node());
            OriginFile origin = new OriginFile(home, cluster);
            disk = disk(directory, cluster, own, origin);
            origin.reconcile(directory, disk);
            transport = new NettyTransport(wiring(cluster, own, key, groups, directory.migrated()), ConfigKeys::same);
            transport.bind();
            HostSetup setup = new HostSetup(
                    entry.node(),
                    cluster.id(),
                    cluster.genesis(),
                    cluster.signatures(),
                    cluster.settings(),
                    cluster.limits(),
                    Protocols.named(cluster.protocol()),
                    groups,
                    disk,
                    transport,
                    runtime,
                    new Ed25519Signer(key.seed()),
                    new Ed25519Verifier(),
                    new ProcessFacts(cluster.tls(), own.sync(), transport.counters()::values, spareHeap, failed));
            node = new RunningNode(home, own.settings(), cluster, customizer.apply(setup), runtime);
        } catch (IOException | StartRefused | RuntimeException e) {
            release(transport, disk, runtime);
            if (e.getCause() instanceof BindException port) {
                throw new StartRefused(ErrorCode.NOT_READY, String.valueOf(port.getMessage()), port);
            }
            throw refused(e);
        } catch (Error e) {
            release(transport, disk, runtime);
            throw e;
        }
        try {
            node.http = HttpPort.open(node, own.settings());
            node.fronts = fronts;
            fronts.follow(node, node::cluster);
            return node;
        } catch (StartRefused | RuntimeException | Error e) {
            node.close();
            throw e;
        }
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
                for (GroupEntry group : cluster.groups()) {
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

    public ClusterFile cluster() {
        return cluster;
    }

    public NodeEntry entry() {
        return cluster.node(id());
    }

    boolean failed() {
        return host.failed();
    }

    /** The node is a client of its cluster: it finds the leader wherever that is. */
    @Override
    public synchronized Group group(String name) {
        number(name);
        if (closed) {
            throw new IllegalStateException("the node is closed");
        }
        if (clients == null) {
            clients = new ClusterConnection.Groups(
                    cluster,
                    ClientFile.read(home.resolve(ClientFile.NAME)),
                    ConfigKeys.duration(own, "client.session"),
                    ConfigKeys.duration(own, "client.timeout"));
        }
        return clients.group(name);
    }

    /** Stops cleanly: the log is synced and sealed, ports and files are free when it returns. */
    @Override
    public void close() {
        ClusterConnection.Groups connected;
        synchronized (this) {
            closed = true;
            connected = clients;
        }
        shutdown.close(fronts, connected, http, host, setup.runtime());
    }

    /** Closes all connections without notice, as a crash does, then releases the files: for demonstrations. */
    public void crash() {
        setup.transport().close();
        close();
    }

    /** Without its data, the only member would wait for ever for others to recover from. */
    private static void requireData(Path data) throws StartRefused {
        try {
            if (Files.notExists(data) || Volume.holdsNoFile(data)) {
                throw new StartRefused(
                        ErrorCode.STORAGE_FAILED,
                        data + " is empty or missing, and there is no other node to recover from. Mount its volume or"
                                + " restore a backup. If the node has never run, copy the file data/IDENTITY that"
                                + " init wrote into it");
            }
        } catch (IOException e) {
            throw refused(e);
        }
    }

    private static Ed25519Key key(Path home, NodeEntry entry) {
        Path file = home.resolve(NodeFile.KEY_FILE);
        try {
            Ed25519Key key = Ed25519Key.read(file);
            if (!key.publicKey().equals(entry.publicKey())) {
                throw new ConfigRefused(
                        ErrorCode.WRONG_IDENTITY,
                        file + " is not the key that cluster.toml enrols for node " + entry.node(),
                        entry.publicKey().toHex());
            }
            return key;
        } catch (IOException e) {
            throw new ConfigRefused(
                    ErrorCode.WRONG_IDENTITY, "no key: " + FileErrors.describe(e), "a PEM file of mode 0600 or 0440");
        }
    }

    private static RocksDisk disk(DataDirectory directory, ClusterFile cluster, NodeFile own, OriginFile origin)
            throws IOException {
        return RocksDisk.open(directory, own.sync(), own.reserveBytes(), disk -> {
            origin.reconcile(directory, disk);
            Membership genesis = cluster.genesis();
            for (GroupEntry group : cluster.groups()) {
                RecordLog.format(
                        disk, new GroupContext(cluster.id(), group.id(), genesis.epoch()), genesis, own.node());
            }
        });
    }

    private static NettyTransport.Config wiring(
            ClusterFile cluster, NodeFile own, Ed25519Key key, List<HostedGroup> groups, boolean migrated) {
        NodeEntry entry = cluster.node(own.node());
        TreeMap<Integer, InetSocketAddress> peers = new TreeMap<>();
        TreeMap<Integer, Bytes> members = new TreeMap<>();
        for (NodeEntry other : cluster.nodes()) {
            peers.put(other.node(), InetSocketAddress.createUnresolved(other.host(), other.peerPort()));
            members.put(other.node(), other.publicKey());
        }
        PinnedTrust trust = new PinnedTrust(members, new TreeSet<>(cluster.clients()), new TreeSet<>(cluster.admins()));
        Security security = cluster.tls() ? Security.tls(key, trust) : Security.insecure(key.publicKey());
        SortedMap<String, String> agreed = cluster.agreed();
        agreed.put(NettyTransport.ENGINE, ExecutionRules.REVISION + (migrated ? OriginFile.REVISION_SUFFIX : ""));
        agreed.put(NettyTransport.MACHINES, StateMachines.versions(groups));
        String listen = own.settings().text("listen", entry.host());
        return new NettyTransport.Config(
                entry.node(),
                cluster.id(),
                agreed,
                InetSocketAddress.createUnresolved(listen, entry.peerPort()),
                InetSocketAddress.createUnresolved(listen, entry.clientPort()),
                peers,
                security,
                cluster.limits(),
                own.ioThreads());
    }

    private static void release(@Nullable NettyTransport transport, @Nullable RocksDisk disk, ThreadRuntime runtime) {
        // Without a seal: the data may be damaged.
        NodeShutdown.closeEach(transport, runtime, disk == null ? null : disk::abandon);
    }

    /** What the status reports of the process around a node. */
    record ProcessFacts(
            boolean tls,
            boolean sync,
            Supplier<SortedMap<String, Long>> refusals,
            long spareHeapBytes,
            Consumer<String> onFailure)
            implements HostSetup.NodeFacts {

        @Override
        public double cpuSeconds() {
            return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                    ? system.getProcessCpuTime() / 1e9
                    : 0;
        }

        @Override
        public SortedMap<String, Long> wire() {
            return refusals.get();
        }

        @Override
        public void failed(String reason) {
            onFailure.accept(reason);
        }
    }
}
