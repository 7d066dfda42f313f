package io.concordat.node.internal.directory;

import io.concordat.api.StateMachine;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.ClientNames;
import io.concordat.change.internal.EpochHistory;
import io.concordat.config.Membership;
import io.concordat.engine.internal.execution.MachineSource;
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
import io.concordat.files.HostAddress;
import io.concordat.files.NodeFile;
import io.concordat.files.TlsSettings;
import io.concordat.memory.internal.HeapDemand;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.net.NettyTransport;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Security;
import io.concordat.net.internal.trust.Security.PinnedTrust;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.node.internal.code.FirstConfiguration;
import io.concordat.node.internal.code.MachineCatalog;
import io.concordat.node.internal.legacy.formats.OriginFile;
import io.concordat.node.internal.process.NodeShutdown;
import io.concordat.platform.internal.Owner;
import io.concordat.runtime.internal.SideBySide;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.LogStore;
import io.concordat.storage.RocksDisk;
import io.concordat.storage.StoreChange;
import io.concordat.storage.internal.files.Volume;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The files of a node with ports, and the disk and the transport that they describe. */
public record NodeDirectory(Path home, NodeFile own, EpochFiles epochs) {
    /** For the files of the groups. These threads mostly wait for syncs. */
    public static final int OPENING_THREADS = 16;

    /** Throws {@link ConfigRefused}, also if the node is a member in no known epoch. */
    public static NodeDirectory read(Path home, NodeFile own) {
        HomeSwap.requireFinished(home);
        ClusterFile file = ClusterFile.read(home.resolve(ClusterFile.NAME));
        EpochFiles epochs = EpochFiles.read(home, file);
        if (lastOf(own.node(), epochs.known()) == null) {
            throw ConfigRefused.usage(
                    "there is no node " + own.node() + " in " + ClusterFile.NAME,
                    "one of "
                            + epochs.known().roster().members().stream()
                                    .map(ClusterMember::node)
                                    .toList()
                            + "; a member that was added later also needs the file epochs of another node");
        }
        return new NodeDirectory(home, own, epochs);
    }

    public ClusterMember self(EpochHistory history) {
        return epochs.located(Objects.requireNonNull(lastOf(own.node(), history)), history);
    }

    /** Refuses what can be refused before anything is written, and returns the keys of the node. */
    public NodeKeys check(MachineCatalog machines) throws StartRefused, IOException {
        EpochHistory known = epochs.known();
        Configuration newest = known.configuration();
        newest = newest == null ? FirstConfiguration.of(epochs.first(), machines, null, false) : newest;
        ConfigurationChecks.ofStart(newest);
        HeapDemand demand = new HeapDemand(newest.settings(), newest.groups().size());
        ConfigRefused.planned(() -> MemoryPlan.of(demand, own.heapBytes()));
        machines.require(newest);
        NodeKeys keys = NodeKeys.read(home);
        keys.of(self(known), known.epoch());
        Roster roster = newest.roster();
        if (roster.voters().size() == 1 && roster.voter(own.node()).isPresent()) {
            requireData(home, ". If the node has never run, move the file data/IDENTITY that init wrote into it");
        }
        return keys;
    }

    /** Without its data or its log, the only member would wait for ever for others to recover from. */
    public static void requireData(Path home, String furtherAdvice) throws StartRefused, IOException {
        Path data = home.resolve(NodeFile.DATA);
        // A directory has slots from its first start on, and its log before them.
        Path needed = isEmpty(data.resolve("slots")) ? data : data.resolve("log");
        if (isEmpty(needed)) {
            throw new StartRefused(
                    ErrorCode.STORAGE_FAILED,
                    needed + " is empty or missing, and there is no other node to recover from. Mount its volume or"
                            + " restore a backup" + (needed.equals(data) ? furtherAdvice : ""));
        }
    }

    private static boolean isEmpty(Path folder) throws IOException {
        return Files.notExists(folder) || Volume.holdsNoFile(folder);
    }

    public DataDirectory lock(SortedMap<String, Supplier<StateMachine>> machines) throws IOException {
        if (Owner.of(home.resolve(NodeFile.DATA), home).isAnotherUser()) {
            Logs.of(NodeDirectory.class)
                    .warn(
                            "This node runs as root, but {} belongs to another user. That user gets the new files at"
                                    + " an orderly stop. After a crash, run `chown -R` before that user"
                                    + " starts the node.",
                            home);
        }
        DataDirectory data =
                DataDirectory.open(home.resolve(NodeFile.DATA), epochs.first().id(), own.node());
        try {
            if (data.fresh()) {
                new FirstStart(data.path(), epochs.first().id(), own.node()).requireUnusedStores(machines);
            }
            return data;
        } catch (IOException | RuntimeException | Error e) {
            NodeShutdown.closeEach(data);
            throw e;
        }
    }

    public RocksDisk openDisk(DataDirectory data) throws IOException {
        ClusterFile first = epochs.first();
        OriginFile origin = new OriginFile(home, first);
        StoreChange.to(LogStore.named(ConfigKeys.text(own.settings(), "log.store")), data);
        RocksDisk opened = RocksDisk.open(data, own.sync(), own.reserveBytes(), disk -> {
            origin.reconcile(data, disk);
            Membership genesis = first.genesis();
            SideBySide.Step<GroupEntry, GroupEntry, IOException> format = group -> {
                RecordLog.format(disk, new GroupContext(first.id(), group.id(), genesis.epoch()), genesis, own.node());
                return group;
            };
            // A log that is in use refuses, and that of the first group must do so before anything is changed.
            format.apply(first.groups().get(0));
            SideBySide.map(first.groups().subList(1, first.groups().size()), OPENING_THREADS, format);
        });
        try {
            // Later epochs begin with a snapshot, so the first entry no longer matters.
            if (epochs.known().epoch() == 0) {
                origin.reconcile(data, opened);
            }
            opened.keepHistory(first.id(), HistorySettings.of(own.settings()));
            return opened;
        } catch (IOException | RuntimeException | Error e) {
            NodeShutdown.closeEach(opened::abandon);
            throw e;
        }
    }

    /** Reads the files that {@code tls.*} name; null if there are none. Throws {@link ConfigRefused}. */
    public @Nullable TlsCertificates certificates() {
        TlsCertificates certificates =
                TlsSettings.of(own.settings().values(), home).forMember();
        TlsSettings.refuseUnused(epochs.first(), certificates);
        return certificates;
    }

    /** The node's client, for use while the node does not run. Throws {@link ConfigRefused}. */
    public ClientIdentity client() {
        return new ClientIdentity(ClientFile.read(home.resolve(ClientFile.NAME)), certificates());
    }

    /** The transport of epoch 0, with the key and the ports that this node has now. */
    public NettyTransport transport(
            Configuration first,
            MachineCatalog machines,
            NodeKeys keys,
            @Nullable TlsCertificates certificates,
            boolean migrated) {
        ClusterFile cluster = epochs.first();
        ClusterMember self = self(epochs.known());
        Ed25519Key key = keys.of(self, epochs.known().epoch());
        TreeMap<Integer, InetSocketAddress> peers = new TreeMap<>();
        TreeMap<Integer, Bytes> members = new TreeMap<>();
        for (NodeEntry other : cluster.nodes()) {
            peers.put(other.node(), InetSocketAddress.createUnresolved(other.host(), other.peerPort()));
            members.put(other.node(), other.publicKey());
        }
        PinnedTrust trust = new PinnedTrust(members, new TreeSet<>(cluster.clients()), new TreeSet<>(cluster.admins()));
        Security security = cluster.tls() ? Security.tls(key, trust, certificates) : Security.insecure(key.publicKey());
        SortedMap<String, String> agreed = cluster.agreed();
        agreed.put(Hello.ENGINE, cluster.revision() + (migrated ? OriginFile.REVISION_SUFFIX : ""));
        agreed.put(Hello.MACHINES, epochs.known().epoch() == 0 ? versions(first, machines) : "none");
        return new NettyTransport(
                new NettyTransport.Config(
                        self.node(),
                        cluster.id(),
                        agreed,
                        listenOn(self, self.peerPort()),
                        listenOn(self, self.clientPort()),
                        peers,
                        security,
                        cluster.limits(),
                        own.ioThreads()),
                ConfigKeys::same);
    }

    public InetSocketAddress listenOn(ClusterMember self, int port) {
        return InetSocketAddress.createUnresolved(own.settings().text("listen", self.host()), port);
    }

    /** Nodes in epoch 0 compare it in the handshake: with other versions a command may have another result. */
    private static String versions(Configuration first, MachineCatalog machines) {
        List<String> versions = new ArrayList<>();
        for (GroupDefinition group : first.groups()) {
            Supplier<StateMachine> selected = machines.select(group, first.settings());
            versions.add(group.name() + " " + MachineSource.version(group.name(), selected));
        }
        // Released clients would refuse a further key in the handshake.
        ClientNames.of(first.clients(), first.revision())
                .fingerprint()
                .ifPresent(names -> versions.add("names " + names));
        return ClusterFile.shown(String.join(", ", versions), 64);
    }

    /** {@code node} in the newest epoch in which it is a member; null if there is none. */
    public static @Nullable ClusterMember lastOf(int node, EpochHistory history) {
        for (long epoch = history.epoch(); epoch >= 0; epoch--) {
            ClusterMember member = history.roster(epoch).member(node).orElse(null);
            if (member != null) {
                return member;
            }
        }
        return null;
    }

    /** The HTTP port of a node follows from its port for peers. */
    public static int httpPort(int peerPort) {
        return peerPort + 2;
    }

    /** The address that a program gives counts only when the directory is created. */
    public void warnUnlessAt(HostAddress given) {
        ClusterMember self = self(epochs().known());
        HostAddress address = new HostAddress(self.host(), self.peerPort());
        if (!address.equals(given)) {
            Logs.of(NodeDirectory.class)
                    .warn(
                            "This node was given the address {}, but its cluster has it at {}. It uses that address"
                                    + " until it is moved, with `concordat member move` or in addresses.toml.",
                            given,
                            address);
        }
    }
}
