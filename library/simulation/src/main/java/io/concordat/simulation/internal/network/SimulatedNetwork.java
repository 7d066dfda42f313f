package io.concordat.simulation.internal.network;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.LogWriter.Listener;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport;
import io.concordat.transport.Transport.ClientDialer;
import io.concordat.transport.Transport.ClientReceiver;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerReceiver;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The links between all machines, and the connections over them. When a process crashes, its kernel resets its
 * connections within milliseconds. After a power cut or on a cut link, only a timeout ends them.
 */
public final class SimulatedNetwork {
    private static final long MILLI = 1_000_000;

    final VirtualTime time;
    private final RandomSource random;
    private final int nodes;
    private final int endpoints;
    private final int outboundBytes;
    private final Uplink[] uplinks;
    private final Uplink[] downlinks;
    private final SimulatedLink[] links;
    private final @Nullable NodeEndpoint[] listening;
    private final List<PeerConnection> connections = new ArrayList<>();
    private final List<ClientLink> clientLinks = new ArrayList<>();
    private final Set<Integer> ordinaryClients = new TreeSet<>();
    private final Set<Integer> claimingTransit = new TreeSet<>();
    private long connectionsSoFar;
    private Admission admission = (a, b) -> true;
    private NetworkObserver observer = (from, to, frame) -> {};

    /** Nodes are numbered from 1 to {@code nodes}; client machines follow. */
    public SimulatedNetwork(VirtualTime time, RandomSource random, int nodes, int clients, int outboundBytes) {
        this.time = time;
        this.random = random;
        this.nodes = nodes;
        this.endpoints = nodes + clients + 1;
        this.outboundBytes = outboundBytes;
        this.links = new SimulatedLink[endpoints * endpoints];
        this.uplinks = new Uplink[endpoints];
        Arrays.setAll(uplinks, i -> new Uplink(time));
        this.downlinks = new Uplink[endpoints];
        Arrays.setAll(downlinks, i -> new Uplink(time));
        Arrays.setAll(
                links,
                i -> new SimulatedLink(uplinks[i / endpoints], uplinks[i % endpoints], downlinks[i % endpoints]));
        this.listening = new NodeEndpoint[nodes + 1];
    }

    public void observe(NetworkObserver who) {
        observer = who;
    }

    public void admit(Admission by) {
        admission = by;
    }

    /** The direction from one machine to another; client machine {@code c} (from 0) is {@code nodes + 1 + c}. */
    public SimulatedLink link(int from, int to) {
        return links[from * endpoints + to];
    }

    /** The latency and bandwidth of every link, faults apart. */
    public void distance(long delayNanos, long bytesPerSecond) {
        for (SimulatedLink link : links) {
            link.distance(delayNanos, bytesPerSecond);
        }
    }

    /** All that {@code machine} sends, on any lane and to clients, shares this bandwidth; 0 for no limit. */
    public void limitUplink(int machine, long bytesPerSecond) {
        uplinks[machine].limit(bytesPerSecond);
    }

    /** All that {@code machine} receives shares this bandwidth; 0 for no limit. */
    public void limitDownlink(int machine, long bytesPerSecond) {
        downlinks[machine].limit(bytesPerSecond);
    }

    /** From now on {@code node} tells its peers that a frame is in transit. A real transport cannot verify that. */
    public void claimTransit(int node) {
        claimingTransit.add(node);
    }

    /** A wrong MTU between {@code node} and all other nodes, in both directions; 0 for none. Clients are spared. */
    public void loseFramesAbove(int node, int bytes) {
        for (int other = 1; other <= nodes; other++) {
            link(node, other).faults().largestFrame = bytes;
            link(other, node).faults().largestFrame = bytes;
        }
    }

    /**
     * Nothing leaves or reaches {@code node}, not even a reset or a refusal, whatever becomes of its process. Members
     * and clients keep their connections to it until their kernels give up, and new connections time out.
     */
    public void silence(int node) {
        uplinks[node].silence(true);
        List<PeerConnection> peers = List.copyOf(connections);
        List<ClientLink> clients = List.copyOf(clientLinks);
        // An idle connection ends when its keep-alive probes stay unanswered.
        time.after(Channel.UNACKNOWLEDGED_NANOS, null, Activity.CONNECT, () -> {
            if (uplinks[node].isSilent()) {
                peers.stream().filter(each -> each.touches(node)).forEach(each -> broken(each, false, false));
                closeClients(link -> link.leadsTo(node) && clients.contains(link), "timed out");
            }
        });
    }

    /** The kernel of {@code node} answers again, and resets the connections of a process that has ended meanwhile. */
    public void endSilence(int node) {
        if (uplinks[node].isSilent()) {
            uplinks[node].silence(false);
            List.copyOf(connections).stream()
                    .filter(each -> each.touches(node) && each.hasEndedProcess())
                    .forEach(each -> broken(each, true, true));
            closeClients(link -> link.leadsTo(node) && link.leadsToEndedProcess(), "connection reset");
        }
    }

    public int machines() {
        return endpoints - 1;
    }

    public Transport transport(int node, Incarnation incarnation) {
        return new NodeEndpoint(this, node, incarnation);
    }

    /** {@code clientKey}: the client proves that it holds this key when it connects. */
    public ClientDialer dialer(int machine, Incarnation incarnation, Bytes clientKey) {
        return new SimulatedDialer(machine, incarnation, clientKey);
    }

    /** All other clients are administrators: the fault injector uses them as operators. */
    public void denyAdministration(int machine) {
        ordinaryClients.add(machine);
    }

    boolean administers(int machine) {
        return !ordinaryClients.contains(machine);
    }

    private void closeClients(Predicate<ClientLink> which, String reason) {
        List.copyOf(clientLinks).stream().filter(which).forEach(link -> link.close(reason));
    }

    /** A client process has ended; its kernel closes its connections. */
    public void clientGone(Incarnation client) {
        closeClients(link -> link.belongsTo(client), "the client has gone");
    }

    /** Whether the client machine reads from the connections that it has now. */
    public void reads(int machine, boolean whether) {
        clientLinks.stream().filter(link -> link.comesFrom(machine)).forEach(link -> link.clientReads(whether));
    }

    /** Whether the current incarnations of replicas {@code a} and {@code b} are connected. */
    public boolean connected(int a, int b) {
        PeerConnection connection = between(a, b);
        NodeEndpoint one = listening[a];
        NodeEndpoint other = listening[b];
        return connection != null
                && connection.established()
                && one != null
                && other != null
                && connection.joins(one, other);
    }

    /** The number of the connection that will deliver what {@code from} sends now; 0 if that may be lost. */
    public long reliableConnection(int from, int to) {
        PeerConnection connection = between(from, to);
        SimulatedLink link = link(from, to);
        SimulatedLink.Faults faults = link.faults();
        boolean reliable = !faults.cut
                && faults.loss == 0
                && faults.bytesPerSecond == 0
                && !link.swallows(Integer.MAX_VALUE)
                && !link.bottleneck().isThin();
        return connection != null && reliable && connected(from, to) ? connection.number : 0;
    }

    long nextConnection() {
        return ++connectionsSoFar;
    }

    /** The process on {@code node} has crashed; its kernel resets its connections. */
    public void processDied(int node) {
        gone(listening[node], true);
    }

    /** The machine has lost its power. Its peers find out by a timeout. */
    public void powerLost(int node) {
        gone(listening[node], false);
    }

    /** Both kernels drop the connection, as some firewalls make them do. */
    public void reset(int a, int b) {
        PeerConnection connection = between(a, b);
        if (connection != null) {
            broken(connection, true, true);
        }
    }

    /** Every client connection to {@code node} is reset. */
    public void resetClients(int node) {
        closeClients(link -> link.leadsTo(node), "reset");
    }

    /** Call this after a link was cut: connections over it end after a while if it stays cut. */
    public void linkCut(int a, int b) {
        time.after(random.between(1_500, 6_000) * MILLI, null, Activity.CONNECT, () -> {
            if (link(a, b).faults().cut || link(b, a).faults().cut) {
                PeerConnection connection = between(a, b);
                if (connection != null) {
                    broken(connection, false, false);
                }
                closeClients(link -> link.isBetween(a, b), "timed out");
            }
        });
    }

    private void listening(NodeEndpoint endpoint) {
        listening[endpoint.node] = endpoint;
        for (int other = 1; other <= nodes; other++) {
            if (other != endpoint.node) {
                dialLater(endpoint.node, other, random.between(0, 2_000_000));
            }
        }
    }

    private void gone(@Nullable NodeEndpoint endpoint, boolean reset) {
        if (endpoint == null || listening[endpoint.node] != endpoint) {
            return;
        }
        int node = endpoint.node;
        listening[node] = null;
        if (uplinks[node].isSilent()) {
            return;
        }
        long delay = reset ? random.between(0, 2 * MILLI) : random.between(500, 5_000) * MILLI;
        for (PeerConnection connection : List.copyOf(connections)) {
            if (connection.touches(node)) {
                boolean first = connection.firstIs(node);
                time.after(delay, null, Activity.CONNECT, () -> broken(connection, reset && !first, reset && first));
            }
        }
        for (ClientLink link : List.copyOf(clientLinks)) {
            if (link.leadsTo(node)) {
                time.after(delay, null, Activity.CONNECT, () -> link.close("connection reset"));
            }
        }
    }

    void broken(PeerConnection connection, boolean resetAtFirst, boolean resetAtSecond) {
        if (connections.remove(connection)) {
            connection.close(resetAtFirst, resetAtSecond);
            for (int a = 1; a <= nodes; a++) {
                for (int b = a + 1; b <= nodes; b++) {
                    if (connection.isBetween(a, b)) {
                        dialLater(a, b, random.between(10, 150) * MILLI);
                    }
                }
            }
        }
    }

    private void dialLater(int a, int b, long delay) {
        time.after(delay, null, Activity.CONNECT, () -> dial(a, b));
    }

    private void dial(int a, int b) {
        NodeEndpoint one = listener(a);
        NodeEndpoint other = listener(b);
        if (one == null || other == null) {
            return; // The node dials again when it starts to listen.
        }
        PeerConnection existing = between(a, b);
        if (existing != null) {
            if (!existing.joins(one, other)) {
                dialLater(a, b, random.between(10, 150) * MILLI); // A connection of an ended incarnation ends soon.
            }
            return;
        }
        if (link(a, b).isDown() || link(b, a).isDown() || !admission.connects(a, b)) {
            dialLater(a, b, random.between(50, 250) * MILLI);
            return;
        }
        PeerConnection connection = new PeerConnection(this, one, other, admission.comparesSettings(a, b));
        connections.add(connection);
        connection.open();
    }

    private @Nullable PeerConnection between(int a, int b) {
        for (PeerConnection connection : connections) {
            if (connection.isBetween(a, b)) {
                return connection;
            }
        }
        return null;
    }

    private @Nullable NodeEndpoint listener(int node) {
        NodeEndpoint endpoint = listening[node];
        return endpoint != null && endpoint.open && endpoint.incarnation.alive() ? endpoint : null;
    }

    Channel channel(int from, int to, Channel.End end) {
        return new Channel(time, random, link(from, to), end, outboundBytes);
    }

    void closed(ClientLink link) {
        clientLinks.remove(link);
    }

    long latency(int from, int to) {
        return link(from, to).latency(random);
    }

    /** The handshake between two running nodes. After a refusal they try again. */
    public interface Admission {
        boolean connects(int a, int b);

        /** Whether a handshake compares the files of the two now. */
        default boolean comparesSettings(int a, int b) {
            return true;
        }
    }

    /** Sees every frame between replicas when it is sent. */
    public interface NetworkObserver {
        void sent(int from, int to, Frame frame);
    }

    /** The transport of one incarnation of a node. */
    static final class NodeEndpoint implements Transport {
        final int node;
        final Incarnation incarnation;
        private final SimulatedNetwork network;
        /** The peers whose lost connection is not reported yet, and whether it was reset. */
        private final Map<Integer, Boolean> lost = new TreeMap<>();

        private @Nullable PeerReceiver peers;
        private @Nullable ClientReceiver clients;
        private boolean open;

        NodeEndpoint(SimulatedNetwork network, int node, Incarnation incarnation) {
            this.network = network;
            this.node = node;
            this.incarnation = incarnation;
        }

        PeerReceiver peers() {
            return Objects.requireNonNull(peers, "started");
        }

        ClientReceiver clients() {
            return Objects.requireNonNull(clients, "started");
        }

        void connected(int peer, PeerHello theirs) {
            // As with the real transport, a new connection never overtakes the end of the old one.
            reportLoss(peer);
            peers().connected(peer, theirs);
        }

        void disconnected(int peer, boolean reset) {
            lost.put(peer, reset);
            network.time.after(network.latency(peer, node), incarnation, Activity.CONNECT, () -> reportLoss(peer));
        }

        private void reportLoss(int peer) {
            Boolean reset = lost.remove(peer);
            if (reset != null) {
                peers().disconnected(peer, reset);
            }
        }

        @Override
        public void start(PeerReceiver peerReceiver, ClientReceiver clientReceiver) {
            incarnation.effect();
            peers = peerReceiver;
            clients = clientReceiver;
            open = true;
            network.listening(this);
        }

        @Override
        public boolean inTransit(int peer, Lane lane) {
            PeerConnection connection = network.between(node, peer);
            return connection != null
                    && connection.contains(this)
                    && (connection.inTransit(lane) || network.claimingTransit.contains(peer));
        }

        @Override
        public boolean comparedSettings(int peer) {
            PeerConnection connection = network.between(node, peer);
            return connection != null && connection.comparedSettings;
        }

        @Override
        public void send(int to, Lane lane, Frame frame) {
            incarnation.effect();
            network.observer.sent(node, to, frame);
            PeerConnection connection = network.between(node, to);
            if (connection != null && connection.contains(this)) {
                connection.send(node, lane, frame);
            }
        }

        @Override
        public void afterReading(Runnable task) {
            incarnation.cpu().afterReading(task);
        }

        @Override
        public void close() {
            if (open) {
                open = false;
                network.gone(this, true);
            }
        }
    }

    private final class SimulatedDialer implements ClientDialer {
        private static final long CONNECT_TIMEOUT_NANOS = 1_000_000_000;

        private final int machine;
        private final Incarnation incarnation;
        private final Bytes clientKey;

        SimulatedDialer(int machine, Incarnation incarnation, Bytes clientKey) {
            this.machine = machine;
            this.incarnation = incarnation;
            this.clientKey = clientKey;
        }

        @Override
        public void dial(int node, Listener listener) {
            incarnation.effect();
            if (link(machine, node).isDown() || link(node, machine).isDown()) {
                fail(CONNECT_TIMEOUT_NANOS, listener, "connect timed out");
                return;
            }
            time.after(latency(machine, node), null, Activity.CONNECT, () -> {
                NodeEndpoint endpoint = listener(node);
                if (link(machine, node).isSilent()) {
                    fail(CONNECT_TIMEOUT_NANOS, listener, "connect timed out");
                    return;
                }
                if (endpoint == null) {
                    fail(latency(node, machine), listener, "connection refused");
                    return;
                }
                ClientLink link = new ClientLink(
                        SimulatedNetwork.this,
                        new ClientLink.Client(machine, incarnation, clientKey, listener),
                        endpoint);
                clientLinks.add(link);
                link.open();
            });
        }

        private void fail(long delay, Listener listener, String why) {
            time.after(delay, incarnation, Activity.CLIENT, () -> listener.closed("CONNECTION_LOST", why));
        }

        @Override
        public void close() {
            clientGone(incarnation);
        }
    }
}
