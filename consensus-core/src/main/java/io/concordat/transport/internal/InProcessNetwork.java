package io.concordat.transport.internal;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.error.ErrorCode;
import io.concordat.pacing.internal.AnswerRoom;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.Transport.ClientDialer;
import io.concordat.transport.Transport.ClientReceiver;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerReceiver;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects nodes and clients in one process, without sockets, keys or TLS: for groups of one node, and for clusters in
 * users' unit tests. Each frame is delivered on its receiver's loop. Thread-safe.
 */
public final class InProcessNetwork {
    private static final String NOT_ENROLLED = "this key is not enrolled";

    private final Map<Integer, NodeTransport> nodes = new TreeMap<>();
    private volatile int bound;
    private volatile @Nullable Configuration followed;

    /** {@code bound}: bytes in flight per connection and lane. */
    public InProcessNetwork(int bound) {
        this.bound = bound;
    }

    /** Returns the transport of {@code node}, which joins the network when started. Callbacks run on {@code loop}. */
    public Transport transport(int node, Loop loop) {
        return new NodeTransport(node, loop);
    }

    /** Returns a dialer for a client with this key. Callbacks run on {@code loop}. */
    public ClientDialer dialer(Bytes clientKey, boolean admin, Loop loop) {
        return new Dialer(clientKey, admin, loop);
    }

    /**
     * From now on admits only the clients of this configuration, in their roles, and closes the connections of others.
     * Ignores epoch 0, in which every client is admitted, and epochs before the last one given. Nodes need no notice:
     * any number may start and stop at any time.
     */
    public void follow(Configuration configuration) {
        List<NodeTransport> running;
        synchronized (this) {
            Configuration before = followed;
            if (configuration.epoch() <= (before == null ? 0 : before.epoch())) {
                return;
            }
            followed = configuration;
            // It never shrinks, because frames of the epoch before may still be under way.
            bound = Math.max(bound, (int) configuration.settings().bytes("limits.connection-outbound-bytes", "0B"));
            running = List.copyOf(nodes.values());
        }
        running.stream()
                .flatMap(node -> node.connections().stream())
                .filter(connection -> !connection.dialer.enrolled())
                .forEach(connection -> connection.close(ErrorCode.WRONG_IDENTITY, NOT_ENROLLED));
    }

    private synchronized @Nullable NodeTransport node(int number) {
        return nodes.get(number);
    }

    private synchronized void join(NodeTransport node) {
        if (nodes.putIfAbsent(node.number, node) != null) {
            throw new IllegalStateException("node " + node.number + " runs already");
        }
        for (NodeTransport other : nodes.values()) {
            if (other != node) {
                node.connect(other);
                other.connect(node);
            }
        }
    }

    private synchronized void leave(NodeTransport node) {
        if (nodes.remove(node.number, node)) {
            nodes.values().forEach(other -> other.disconnect(node.number));
        }
    }

    private final class NodeTransport implements Transport {
        private final int number;
        private final Loop loop;
        private final Map<Integer, Map<Lane, Pipe>> outbound = new TreeMap<>();
        private final Set<ClientPipes> clientConnections = new LinkedHashSet<>();
        private @Nullable PeerReceiver peers;
        private @Nullable ClientReceiver clients;

        NodeTransport(int number, Loop loop) {
            this.number = number;
            this.loop = loop;
        }

        @Override
        public void start(PeerReceiver peerReceiver, ClientReceiver clientReceiver) {
            synchronized (this) {
                peers = peerReceiver;
                clients = clientReceiver;
            }
            join(this);
        }

        @Override
        public void send(int node, Lane lane, Frame frame) {
            Pipe pipe;
            synchronized (this) {
                Map<Lane, Pipe> lanes = outbound.get(node);
                pipe = lanes == null ? null : lanes.get(lane);
            }
            if (pipe != null) {
                pipe.offer(frame);
            }
        }

        @Override
        public void close() {
            leave(this);
            List<ClientPipes> open;
            synchronized (this) {
                outbound.values().forEach(lanes -> lanes.values().forEach(Pipe::close));
                outbound.clear();
                open = List.copyOf(clientConnections);
                clientConnections.clear();
                clients = null;
            }
            open.forEach(connection -> connection.close("the node stops"));
        }

        synchronized List<ClientPipes> connections() {
            return List.copyOf(clientConnections);
        }

        /** Returns null if the node has stopped or the key is not enrolled. */
        synchronized @Nullable ClientPipes accept(Dialer dialer, ClientDialer.Listener listener) {
            if (clients == null || !dialer.enrolled()) {
                return null;
            }
            ClientPipes connection = new ClientPipes(this, clients, dialer, listener);
            clientConnections.add(connection);
            return connection;
        }

        synchronized void remove(ClientPipes connection) {
            clientConnections.remove(connection);
        }

        private synchronized PeerReceiver peers() {
            if (peers == null) {
                throw new IllegalStateException("node " + number + " was not started");
            }
            return peers;
        }

        /** Opens lanes to {@code other}, which is notified before the first frame. */
        private synchronized void connect(NodeTransport other) {
            PeerReceiver theirs = other.peers();
            Map<Lane, Pipe> lanes = new EnumMap<>(Lane.class);
            for (Lane lane : Lane.values()) {
                Pipe[] self = new Pipe[1];
                self[0] = new Pipe(other.loop, frame -> theirs.received(number, lane, frame, self[0]));
                lanes.put(lane, self[0]);
            }
            outbound.put(other.number, lanes);
            PeerHello mine = peers().hello(other.number);
            other.loop.execute(() -> theirs.connected(number, mine));
        }

        private synchronized void disconnect(int node) {
            Map<Lane, Pipe> lanes = outbound.remove(node);
            if (lanes != null) {
                lanes.values().forEach(Pipe::close);
            }
            PeerReceiver mine = peers();
            loop.execute(() -> mine.disconnected(node, true));
        }
    }

    /**
     * One direction of a connection: delivers frames in order, with a bound in bytes, and can be paused. Thread-safe.
     */
    private final class Pipe implements PeerReceiver.Flow {
        private final Executor loop;

        private final Consumer<Frame> receiver;
        private final Deque<Frame> waiting = new ArrayDeque<>();
        private long bytes;
        private boolean paused;
        private boolean scheduled;
        private boolean closed;

        /** {@code receiver} is called on {@code loop}. */
        Pipe(Executor loop, Consumer<Frame> receiver) {
            this.loop = loop;
            this.receiver = receiver;
        }

        /** Drops the frame and returns false if the bound is reached or the pipe is closed. */
        synchronized boolean offer(Frame frame) {
            if (closed || bytes + frame.length() > bound) {
                return false;
            }
            // A frame from a socket has its payload in one part.
            waiting.addLast(
                    frame.payload().size() <= 1
                            ? frame
                            : new Frame(frame.kind(), frame.group(), frame.header(), List.of(frame.joinedPayload())));
            bytes += frame.length();
            schedule();
            return true;
        }

        @Override
        public synchronized void pause() {
            paused = true;
        }

        @Override
        public synchronized void resume() {
            paused = false;
            schedule();
        }

        synchronized boolean offerAnswer(Frame answer) {
            return AnswerRoom.fits(answer.length(), bytes, bound) && offer(answer);
        }

        /** Frames in flight are dropped. */
        synchronized void close() {
            closed = true;
            waiting.clear();
            bytes = 0;
        }

        private void schedule() {
            if (!scheduled && !paused && !waiting.isEmpty()) {
                scheduled = true;
                loop.execute(this::deliver);
            }
        }

        private void deliver() {
            while (true) {
                Frame frame;
                synchronized (this) {
                    frame = paused ? null : waiting.pollFirst();
                    if (frame == null) {
                        scheduled = false;
                        return;
                    }
                    bytes -= frame.length();
                }
                receiver.accept(frame);
            }
        }
    }

    /** A client's connection: the node's end, with the client's end as its {@link ClientDialer.Link}. */
    private final class ClientPipes implements ClientConnection {
        private final NodeTransport node;
        private final ClientReceiver receiver;
        private final Dialer dialer;
        private final ClientDialer.Listener listener;
        private final Pipe toNode;
        private final Pipe toClient;
        private final AtomicBoolean closed = new AtomicBoolean();

        ClientPipes(NodeTransport node, ClientReceiver receiver, Dialer dialer, ClientDialer.Listener listener) {
            this.node = node;
            this.receiver = receiver;
            this.dialer = dialer;
            this.listener = listener;
            this.toClient = new Pipe(dialer.loop, listener::received);
            this.toNode = new Pipe(node.loop, frame -> receiver.received(this, frame));
        }

        void open() {
            node.loop.execute(() -> receiver.opened(this));
            listener.opened(new ClientDialer.Link() {
                @Override
                public void send(Frame frame) {
                    if (!toNode.offer(frame)) {
                        ClientPipes.this.close("the node does not read");
                    }
                }

                @Override
                public void close() {
                    ClientPipes.this.close("closed by the client");
                }
            });
        }

        @Override
        public Bytes clientKey() {
            return dialer.clientKey;
        }

        @Override
        public boolean admin() {
            return dialer.admin();
        }

        @Override
        public void send(Frame frame) {
            if (!toClient.offer(frame)) {
                close("the client does not read");
            }
        }

        @Override
        public boolean offer(Frame answer) {
            return toClient.offerAnswer(answer);
        }

        @Override
        public void pause() {
            toNode.pause();
        }

        @Override
        public void resume() {
            toNode.resume();
        }

        @Override
        public void close(String reason) {
            close(ErrorCode.CONNECTION_LOST, reason);
        }

        void close(ErrorCode code, String reason) {
            if (closed.compareAndSet(false, true)) {
                toNode.close();
                node.remove(this);
                dialer.open.remove(this);
                node.loop.execute(() -> receiver.closed(this));
                dialer.loop.execute(() -> {
                    toClient.close();
                    listener.closed(code.name(), reason);
                });
            }
        }
    }

    private final class Dialer implements ClientDialer {
        private final Bytes clientKey;
        private final boolean admin;
        private final Loop loop;
        private final Set<ClientPipes> open = ConcurrentHashMap.newKeySet();

        Dialer(Bytes clientKey, boolean admin, Loop loop) {
            this.clientKey = clientKey;
            this.admin = admin;
            this.loop = loop;
        }

        boolean enrolled() {
            Configuration now = followed;
            return now == null
                    || now.clients().stream().anyMatch(client -> client.key().equals(clientKey));
        }

        boolean admin() {
            Configuration now = followed;
            return now == null
                    ? admin
                    : now.clients().stream()
                            .anyMatch(client -> client.admin() && client.key().equals(clientKey));
        }

        @Override
        public void dial(int node, Listener listener) {
            loop.execute(() -> {
                NodeTransport target = node(node);
                ClientPipes connection = target == null ? null : target.accept(this, listener);
                if (connection == null && !enrolled()) {
                    listener.closed(ErrorCode.WRONG_IDENTITY.name(), NOT_ENROLLED);
                } else if (connection == null) {
                    listener.closed("CONNECTION_LOST", "node " + node + " does not run in this process");
                } else {
                    open.add(connection);
                    connection.open();
                }
            });
        }

        @Override
        public void close() {
            open.forEach(connection -> connection.close("the client was closed"));
        }
    }
}
