package io.concordat.node.internal.member;

import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.GroupUse;
import io.concordat.change.internal.MemoryReport;
import io.concordat.change.internal.Redundancy;
import io.concordat.change.internal.Succession;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.engine.HostSetup;
import io.concordat.error.StartRefused;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.NodeFile;
import io.concordat.memory.internal.HeapDemand;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.memory.internal.MemorySetting;
import io.concordat.net.NettyTransport;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.node.internal.directory.NodeDirectory;
import io.concordat.node.internal.meters.CertificateGauges;
import io.concordat.node.internal.meters.DiskSpace;
import io.concordat.node.internal.meters.NodeGauge;
import io.concordat.services.Services;
import io.concordat.storage.DataDirectory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The epochs of a running node: its connections and its directory follow them. */
public final class NetworkEpochs extends NodeEpochs {
    public final NodeDirectory directory;
    public final NettyTransport transport;
    public final ServiceFronts fronts;
    private final DataDirectory data;
    private final UnaryOperator<HostSetup> customizer;
    private @Nullable HostSetup customized;

    /** This node at the address on which its ports are open. After a move that may not be {@link #self}. */
    public volatile ClusterMember listening;

    public NetworkEpochs(
            LastingParts parts,
            Configuration first,
            NodeDirectory directory,
            DataDirectory data,
            UnaryOperator<HostSetup> customizer) {
        super(
                parts,
                first,
                directory.epochs().known(),
                directory.epochs().first().tls());
        this.directory = directory;
        this.transport = (NettyTransport) parts.transport();
        this.fronts = new ServiceFronts(directory.home(), parts.own(), transport);
        this.data = data;
        this.customizer = customizer;
        this.listening = directory.self(known());
        if (directory.epochs().isAheadOfData()) {
            doubtKnownEpoch();
        }
        parts.keys().all().forEach(transport::identity);
        directory.epochs().warnOfOverrides();
        follow(known());
    }

    /** This node at the address on which it is to listen. */
    public ClusterMember self() {
        return directory.self(known());
    }

    @Override
    public HostSetup setup(Configuration configuration) throws StartRefused {
        HostSetup plain = super.setup(configuration);
        HostSetup lasting;
        synchronized (this) {
            if (customized == null) {
                customized = customizer.apply(plain);
                return customized;
            }
            lasting = customized;
        }
        if (configuration.epoch() == 0 && lasting.genesis().epoch() == 0) {
            return lasting;
        }
        HostSetup own = customizer.apply(plain);
        return new HostSetup(
                own.self(),
                own.cluster(),
                own.genesis(),
                own.signing(),
                own.epoch(),
                own.limits(),
                own.protocol(),
                own.groups(),
                lasting.disk(),
                lasting.transport(),
                lasting.runtime(),
                own.signer(),
                own.verifier(),
                lasting.facts());
    }

    @Override
    public Supplier<StateMachine> watched(GroupDefinition group, Supplier<StateMachine> machines) {
        return group.services().isEmpty() ? machines : () -> fronts.attach(group, (Services) machines.get());
    }

    /** Commands of services mean nothing to a program, so no program follows them. */
    @Override
    public boolean keepsChanges(GroupDefinition group) {
        return group.services().isEmpty();
    }

    @Override
    public long spareHeap(NodeHeap heap) {
        return heap.check(directory.own().heapBytes());
    }

    @Override
    public double bufferShare(NodeHeap heap) {
        return heap.bufferShare(directory.own().heapBytes());
    }

    @Override
    List<NodeGauge> gauges() {
        long reserve = ConfigKeys.bytes(directory.own().settings(), "disk.reserve");
        List<NodeGauge> always = List.of(
                new NodeGauge("disk.free.bytes", "usable space on the file system of the data", () -> {
                    DiskSpace disk = DiskSpace.of(directory.home().resolve(NodeFile.DATA), reserve);
                    return disk.known() ? disk.free() : Double.NaN;
                }),
                new NodeGauge(
                        "disk.reserve.bytes", "disk.reserve: below it, the node takes no commands", () -> reserve),
                new NodeGauge("voters", "voters of the cluster", () -> known().roster()
                        .voters()
                        .size()),
                new NodeGauge(
                        "quorum", "voters that a decision needs", () -> Redundancy.quorum(known().roster()).stream()
                                .asDoubleStream()
                                .findAny()
                                .orElse(Double.NaN)),
                new NodeGauge(
                        "voter",
                        "1 if this node is a voter",
                        () -> known().roster().voter(parts.self()).isPresent() ? 1 : 0),
                new NodeGauge(
                        "connected.voters",
                        "voters that this node is connected to, with itself",
                        transport::connectedVoters));
        return Stream.concat(always.stream(), CertificateGauges.of(transport).stream())
                .toList();
    }

    @Override
    public MemoryReport memory(SortedMap<Integer, GroupUse> groups) {
        return new MemoryReport(directory.own().heapBytes(), MemorySetting.KEPT_CHANGES.in(parts.own()), groups);
    }

    @Override
    void checkHere(Configuration next) throws StartRefused {
        ConfigurationChecks.ofAddresses(next);
        if (next.roster().member(parts.self()).isPresent()) {
            ConfigRefused.planned(
                    () -> MemoryPlan.of(HeapDemand.of(next), directory.own().heapBytes()));
            if (raisesABound(newest(), next)) {
                NodeHeap.of(next, parts.own(), next.groups().stream().anyMatch(this::keepsChanges))
                        .require();
            }
            fronts.check(next);
            tryAddress(next.roster().member(parts.self()).orElseThrow());
        }
    }

    private void tryAddress(ClusterMember next) throws StartRefused {
        ClusterMember agreed = newest().roster().member(parts.self()).orElse(next);
        if (!Succession.awaitsSuccessor(next)
                && !agreed.equals(agreed.at(next.host(), next.peerPort(), next.clientPort()))) {
            new AddressTrial(listening, parts.own()).require(next);
            fronts.checkMove(next);
        }
    }

    @Override
    public int openingThreads() {
        return NodeDirectory.OPENING_THREADS;
    }

    @Override
    public void raiseFormat() throws IOException {
        directory.epochs().raiseFormat(data);
    }

    @Override
    public void store(EpochHistory history) throws IOException {
        directory.epochs().store(data, history);
    }

    @Override
    public Bytes newKey() throws IOException {
        Bytes key = super.newKey();
        transport.identity(Objects.requireNonNull(parts.keys().find(key)));
        return key;
    }

    @Override
    public void learned(EpochHistory history) {
        follow(history);
        super.learned(history);
    }

    private void follow(EpochHistory history) {
        for (ClusterMember member : history.roster().members()) {
            if (directory.epochs().isOverridden(member)) {
                ClusterMember at = directory.epochs().located(member, history);
                transport.locate(at.node(), InetSocketAddress.createUnresolved(at.host(), at.peerPort()));
            }
        }
        Configuration newest = Objects.requireNonNullElse(history.configuration(), first());
        transport.follow(history, ConfigKeys.limits(newest.settings()));
    }

    @Override
    public void settled(Configuration configuration) {
        transport.settled(configuration.epoch());
        super.settled(configuration);
    }

    /** Whether a group of both configurations may hold more in {@code next}. */
    private static boolean raisesABound(Configuration present, Configuration next) {
        return !present.settings().equals(next.settings())
                && present.groups().stream()
                        .filter(group -> !next.hasRemoved(group.id()))
                        .anyMatch(group ->
                                GroupLimits.of(next.settings(), group.name()).state()
                                        > GroupLimits.of(present.settings(), group.name())
                                                .state());
    }
}
