package io.concordat.net;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.config.Limits;
import io.concordat.net.internal.certificate.CertificateWatch;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.client.ClientPort;
import io.concordat.net.internal.client.DirectPort;
import io.concordat.net.internal.handshake.Announcements;
import io.concordat.net.internal.handshake.Connector;
import io.concordat.net.internal.handshake.EpochHandshake;
import io.concordat.net.internal.handshake.EpochInbox;
import io.concordat.net.internal.handshake.GuestService;
import io.concordat.net.internal.handshake.HandshakeRateLimiter;
import io.concordat.net.internal.handshake.NodeAddresses;
import io.concordat.net.internal.handshake.PendingHandshakes;
import io.concordat.net.internal.handshake.ServerHandshake;
import io.concordat.net.internal.handshake.ServerHandshake.PortRole;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.peer.Mesh;
import io.concordat.net.internal.peer.PeerLink;
import io.concordat.net.internal.peer.PeerPort;
import io.concordat.net.internal.peer.PeerVisits;
import io.concordat.net.internal.socket.HostNames;
import io.concordat.net.internal.socket.IoLoops;
import io.concordat.net.internal.socket.ListenAddress;
import io.concordat.net.internal.socket.SocketKind;
import io.concordat.net.internal.tls.CertifiedHandshake;
import io.concordat.net.internal.tls.Renewals;
import io.concordat.net.internal.trust.CurrentEpoch;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.concordat.net.internal.trust.Security;
import io.concordat.net.internal.trust.SettingValues;
import io.concordat.net.internal.trust.WireCounters;
import io.concordat.pacing.internal.PortBudget;
import io.concordat.platform.internal.DescriptorBudget;
import io.concordat.platform.internal.DescriptorBudget.Port;
import io.concordat.text.internal.Logs;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport;
import io.concordat.transport.Transport.ClientReceiver;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerReceiver;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The transport of one node: a port for nodes, a port for clients, and a link to every peer. Thread-safe; only
 * {@link #bind}, {@link #start} and {@link #close} wait, for sockets and threads of their own.
 */
public final class NettyTransport implements Transport {
    private static final Logger LOG = Logs.of(NettyTransport.class);

    /** How long a client may take to read a reply or to finish a frame; a correct client is faster. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long STALL_CHECK_MILLIS = 5_000;
    private static final long REPEAT_EPOCHS_MILLIS = 1_000;

    private final Config config;
    private final CertificateWatch certificateWatch;
    private final Endpoint endpoint;
    private final WireCounters counters = new WireCounters();
    private final PortBudget budget;
    private final IoLoops loops;
    private final HostNames.Lookup lookup;
    private final ChannelGroup channels = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);
    private final Announcements announcements;
    private final Connector connector;
    private final EpochInbox inbox;
    private final EpochHandshake exchange;
    private volatile @Nullable PeerPort peerRole;
    private volatile @Nullable ClientPort clientRole;
    private volatile @Nullable DirectPort direct;
    private volatile @Nullable GuestService guests;
    private volatile @Nullable Channel peerPort;
    private volatile @Nullable Channel clientPort;
    /** Each port computes its handshakes on a thread of its own, so that established connections are not delayed. */
    private final Executor peerHandshakes;

    private final Executor clientHandshakes;

    /** Not this object's lock, which is held while a port is opened: a new epoch must not wait for that. */
    private final Object reviewing = new Object();

    private volatile boolean closed;

    /**
     * @param peers where every other member listens for nodes; port 0 means "not known yet", see {@link #locate}
     * @param agreed the configuration that all nodes must share, by key
     * @param ioThreads at least 1
     */
    public record Config(
            int self,
            Bytes cluster,
            SortedMap<String, String> agreed,
            InetSocketAddress peerListen,
            InetSocketAddress clientListen,
            SortedMap<Integer, InetSocketAddress> peers,
            Security security,
            Limits limits,
            int ioThreads) {
        public Config {
            peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
            if (self <= 0 || cluster.isEmpty() || agreed.isEmpty() || ioThreads < 1) {
                throw new IllegalArgumentException("node, cluster, configuration and threads must be given");
            }
            for (int node : peers.keySet()) {
                if (security.tls()
                        && node != self
                        && !security.trust().members().containsKey(node)) {
                    throw new IllegalArgumentException("no key is enrolled for node " + node);
                }
            }
        }
    }

    public NettyTransport(Config config, SettingValues values) {
        this(config, values, SocketKind.best(), InetAddress::getAllByName);
    }

    NettyTransport(Config config, SettingValues values, SocketKind sockets, HostNames.Lookup lookup) {
        this.lookup = lookup;
        this.config = config;
        this.certificateWatch = new CertificateWatch(config.security().certificates());
        CurrentEpoch current =
                new CurrentEpoch(config.self(), config.peers().keySet(), config.security(), config.limits());
        endpoint = new Endpoint(config.self(), config.cluster(), config.agreed(), current, counters, values);
        budget = new PortBudget(endpoint::limits);
        loops = new IoLoops("io-node-" + config.self(), config.ioThreads(), sockets, lookup);
        peerHandshakes = loops.worker("peer-handshake-node-" + config.self());
        clientHandshakes = loops.worker("handshake-node-" + config.self());
        Renewals.follow(certificateWatch, loops);
        announcements = new Announcements(config.cluster());
        NodeAddresses addresses = new NodeAddresses(config.peers(), ClusterMember::peerPort, announcements::of);
        connector = new Connector(endpoint, loops, channels, addresses, this::ownAddress);
        // The node follows a history only after it has stored it.
        inbox = new EpochInbox(endpoint, loops.worker("epochs-node-" + config.self()), verified -> {});
        exchange = new EpochHandshake(endpoint, inbox);
    }

    /**
     * From now on, admits the members of the newest epoch and, until {@link #settled}, those of the one before; and
     * the clients of the newest epoch. Call it before {@link #start}, also in epoch 0, and for every later epoch.
     * {@link Config} describes epoch 0, but for this node's own key and ports.
     */
    public void follow(EpochHistory history, Limits limits) {
        endpoint.current().follow(history, limits);
        review();
    }

    /** The members and keys of the epochs before {@code epoch} are no longer needed. */
    public void settled(long epoch) {
        endpoint.current().settled(epoch);
        review();
    }

    /** A key of this node. New connections use it as soon as the newest epoch enrols it. */
    public void identity(Ed25519Key key) {
        endpoint.current().identity(key);
    }

    /** Receives certificates of later epochs that a handshake has brought, on a thread of the transport. */
    public void onEpochs(Consumer<EpochUpdate> listener) {
        inbox.listen(listener);
    }

    private void review() {
        synchronized (reviewing) {
            PeerPort peers = peerRole;
            ClientPort clients = clientRole;
            if (peers != null && clients != null && !closed) {
                peers.review();
                clients.review();
                Optional.ofNullable(direct).ifPresent(DirectPort::review);
            }
        }
    }

    /** Where {@code node} listens for nodes from now on, whatever an epoch says; used by the next dial. */
    public void locate(int node, InetSocketAddress address) {
        connector.addresses().locate(node, address);
    }

    /**
     * Binds both ports without accepting yet, so that ephemeral ports are known before {@link #start}. Idempotent.
     *
     * @throws UncheckedIOException around a {@link java.net.BindException}, if a port cannot be opened
     */
    public synchronized void bind() {
        if (peerPort == null && !closed) {
            Channel peers = open(ListenAddress.resolve(config.peerListen(), lookup), true);
            peerPort = peers;
            clientPort = open(ListenAddress.resolve(config.clientListen(), lookup), false);
        }
    }

    /**
     * Listens at these addresses from now on. Open connections stay. Waits for the sockets, as {@link #bind} does.
     *
     * @throws UncheckedIOException if a port cannot be opened; both stay where they were
     */
    public void listen(InetSocketAddress forPeers, InetSocketAddress forClients) {
        InetSocketAddress peersAt = ListenAddress.resolve(forPeers, lookup);
        InetSocketAddress clientsAt = ListenAddress.resolve(forClients, lookup);
        synchronized (this) {
            if (closed) {
                return;
            }
            Channel peers = keptOrOpened(peerPort, peersAt, true);
            Channel clients;
            try {
                clients = keptOrOpened(clientPort, clientsAt, false);
            } catch (UncheckedIOException e) {
                closeUnless(peers, peerPort);
                throw e;
            }
            closeUnless(peerPort, peers);
            closeUnless(clientPort, clients);
            peerPort = peers;
            clientPort = clients;
            if (peerRole != null) {
                accept(peers);
                accept(clients);
            }
        }
    }

    private Channel keptOrOpened(@Nullable Channel port, InetSocketAddress address, boolean forPeers) {
        return port != null && ListenAddress.same(bound(port), address) ? port : open(address, forPeers);
    }

    private static void closeUnless(@Nullable Channel port, @Nullable Channel kept) {
        if (port != null && !port.equals(kept)) {
            port.close().awaitUninterruptibly();
        }
    }

    @Override
    public synchronized void start(PeerReceiver peers, ClientReceiver clients) {
        if (peerRole != null || closed) {
            throw new IllegalStateException("a transport starts once");
        }
        bind();
        PeerPort port = new PeerPort(connector, peers, announcements);
        announcements.share();
        peerRole = port;
        clientRole = new ClientPort(endpoint, clients, budget);
        if (!config.security().tls()) {
            LOG.warn(
                    "node {}: INSECURE, no TLS: every process that reaches the ports can act as any node or client",
                    config.self());
        }
        clientHandshakes.execute(this::warnOfFewDescriptors);
        loops.every(STALL_CHECK_MILLIS, () -> closeStalled(STALL_NANOS));
        review();
        accept(peerPort);
        accept(clientPort);
        PeerVisits visits = new PeerVisits(connector, exchange);
        loops.every(PeerVisits.CHECK_MILLIS, () -> {
            visits.check(port.links());
            port.reportLinks();
        });
        loops.every(REPEAT_EPOCHS_MILLIS, inbox::repeat);
    }

    /** From now on, clients in this JVM with this key need no socket. Call it once, after {@link #start}. */
    public synchronized void admitDirectly(Bytes clientKey) {
        if (!closed) {
            DirectPort port = new DirectPort(endpoint, Objects.requireNonNull(clientRole), loops, clientKey);
            direct = port;
            port.open();
        }
    }

    private void warnOfFewDescriptors() {
        int possible = DescriptorBudget.ofProcess().forAdmittedClients();
        if (possible < endpoint.limits().connections()) {
            LOG.warn(
                    "node {}: the limit on open files leaves room for {} client connections, but limits.connections is"
                            + " {}. Raise that limit (ulimit -n) to four times the expected connections.",
                    config.self(),
                    possible,
                    endpoint.limits().connections());
        }
    }

    private Bytes ownAddress() {
        Channel port = peerPort;
        return port != null
                        && port.localAddress() instanceof InetSocketAddress own
                        && !own.getAddress().isAnyLocalAddress()
                ? Bytes.wrap(own.getAddress().getAddress())
                : Bytes.EMPTY;
    }

    public boolean isConnected(int node) {
        PeerLink link = link(node);
        return link != null && link.isConnected();
    }

    /** How many voters of the newest epoch this node is connected to, with itself. */
    public int connectedVoters() {
        return mesh().map(Mesh::connectedVoters).orElse(0);
    }

    /** The voters that run, are not connected to this node, and that it needs for a quorum if one more stops. */
    public List<Integer> missingVoters() {
        return mesh().map(Mesh::missing).orElse(List.of());
    }

    private Optional<Mesh> mesh() {
        return Optional.ofNullable(peerRole).flatMap(PeerPort::mesh);
    }

    /** Closes the connections of clients that have made no progress for so long. */
    void closeStalled(long nanos) {
        ClientPort role = clientRole;
        if (role != null) {
            role.closeStalled(nanos);
        }
    }

    /** The memory for clients, which the node's other ports share with the client port. */
    public PortBudget budget() {
        return budget;
    }

    /** Bytes held for clients: unsent ones, and those of incomplete frames. 0 at rest. */
    public long clientBytes() {
        ClientPort role = clientRole;
        return role == null ? 0 : role.heldBytes();
    }

    /** Null for a node that has only its enrolled key. */
    public @Nullable TlsCertificates certificates() {
        return config.security().certificates();
    }

    public CertificateWatch certificateWatch() {
        return certificateWatch;
    }

    /** Open connections whose other side has no authorities. */
    public long connectionsWithoutAuthority() {
        return count(handshake -> !handshake.agreed());
    }

    /** Open connections whose other side has shown no certificate of an authority. */
    public long connectionsWithoutCertificate() {
        return count(handshake -> !handshake.hasCertificate());
    }

    private long count(Predicate<CertifiedHandshake> lacking) {
        return channels.stream()
                .flatMap(channel -> CertifiedHandshake.of(channel).stream())
                .filter(CertifiedHandshake::secured)
                .filter(lacking)
                .count();
    }

    /** Connections of clients after their handshake. */
    public int clientConnections() {
        ClientPort role = clientRole;
        return role == null ? 0 : role.connections();
    }

    @Override
    public void send(int node, Lane lane, Frame frame) {
        PeerLink link = link(node);
        if (link == null || frame.length() > endpoint.limits().peerFrameBytes()) {
            // A group that is still in an earlier epoch sends to the members of that one.
            if (link != null || endpoint.enrolment().epoch() == 0) {
                LOG.error(
                        "node {}: {} of {} bytes to node {} dropped",
                        config.self(),
                        frame.kind(),
                        frame.length(),
                        node);
            }
            counters.droppedFrames.increment();
            return;
        }
        link.send(lane, frame);
    }

    @Override
    public boolean inTransit(int node, Lane lane) {
        PeerLink link = link(node);
        return link != null && link.inTransit(lane);
    }

    @Override
    public boolean comparedSettings(int node) {
        PeerLink link = link(node);
        return link != null && link.comparedSettings();
    }

    @Override
    public void prepare(int node, Lane lane, Executor pool, Runnable task) {
        PeerLink link = link(node);
        try {
            (link == null ? pool : link.preparing(lane, pool)).execute(task);
        } catch (RejectedExecutionException e) {
            pool.execute(task); // its thread has ended, and so has the connection
        }
    }

    @Override
    public void afterReading(Runnable task) {
        loops.afterAll(task);
    }

    /** The address bound for nodes; valid after {@link #bind}. */
    public InetSocketAddress peerAddress() {
        return bound(peerPort);
    }

    /** The address bound for clients; valid after {@link #bind}. */
    public InetSocketAddress clientAddress() {
        return bound(clientPort);
    }

    /**
     * Asks all peers for later epochs, which go to the listener of {@link #onEpochs}. Completes with the epoch of the
     * first one that answers; with 0 if none does, or if one is connected and so tells its epoch anyway. Call it
     * after {@link #start}.
     */
    public CompletableFuture<Long> askForEpochs() {
        PeerPort peers = peerRole;
        CompletableFuture<Long> first = new CompletableFuture<>();
        Collection<PeerLink> links = peers == null ? List.of() : peers.links();
        if (links.stream().anyMatch(PeerLink::isConnected)) {
            return CompletableFuture.completedFuture(0L);
        }
        CompletableFuture<?>[] visits = links.stream()
                .map(link -> exchange.visit(connector, link.node()).thenAccept(outcome -> {
                    if (outcome.refusal() == null) {
                        first.complete(outcome.epoch());
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture<?> unused =
                CompletableFuture.allOf(visits).whenComplete((all, failure) -> first.complete(0L));
        return first;
    }

    /** Why the last attempt to connect with {@code node} was refused, by either side; empty while connected. */
    public Optional<RejectReason> refusal(int node) {
        PeerLink link = link(node);
        return link == null ? Optional.empty() : link.refusal();
    }

    /** From now on, the port for nodes also answers processes that prove the secret. */
    public void serve(GuestService service) {
        guests = service;
    }

    public WireCounters counters() {
        return counters;
    }

    /** Waits until the ports are free and the threads gone, unless called on one of them. */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            synchronized (reviewing) {
                closed = true;
            }
        }
        PeerPort peers = peerRole;
        if (peers != null) {
            peers.close();
        }
        Optional.ofNullable(direct).ifPresent(DirectPort::close);
        announcements.close();
        channels.close();
        loops.close();
    }

    private @Nullable PeerLink link(int node) {
        PeerPort peers = peerRole;
        return peers == null ? null : peers.link(node);
    }

    private Channel open(InetSocketAddress address, boolean forPeers) {
        Port port = forPeers ? Port.PEER : Port.CLIENT;
        PendingHandshakes pending = new PendingHandshakes(
                () -> DescriptorBudget.ofProcess()
                        .forAnonymous(port, endpoint.limits().halfOpenConnections()),
                counters);
        // A member opens a connection per lane, and all members may come at once.
        IntSupplier perSecond = () -> endpoint.limits().handshakesPerSecond()
                + (forPeers ? endpoint.enrolment().nodes().size() * Lane.values().length : 0);
        HandshakeRateLimiter pace = new HandshakeRateLimiter(perSecond, loops.next());
        ChannelFuture bound = loops.server(port)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channels.add(channel);
                        channel.pipeline().addLast("turn", pace.turn(channel));
                        endpoint.accept(
                                channel,
                                forPeers ? peerHandshakes : clientHandshakes,
                                new ServerHandshake(endpoint, pending, role(forPeers), exchange, guests));
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw ListenAddress.notBound(address, bound.cause());
        }
        channels.add(bound.channel());
        return bound.channel();
    }

    private PortRole role(boolean forPeers) {
        PortRole role = forPeers ? peerRole : clientRole;
        if (role == null) {
            throw new IllegalStateException("a connection was accepted before the start");
        }
        return role;
    }

    private static void accept(@Nullable Channel port) {
        if (port != null) {
            port.config().setAutoRead(true);
        }
    }

    private static InetSocketAddress bound(@Nullable Channel port) {
        if (port == null) {
            throw new IllegalStateException("the transport is not bound");
        }
        return (InetSocketAddress) port.localAddress();
    }
}
