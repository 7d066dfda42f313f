package io.concordat.simulation.internal.byzantine;

import io.concordat.bytes.Bytes;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.Transport.ClientReceiver;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerReceiver;
import io.concordat.transport.Transport.PeerReceiver.Flow;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** The transport of a node that changes what it sends, outside the protocol. */
final class TamperingTransport implements Transport {
    private final Transport correct;
    private final Changes changes;
    /** One for each connection: the engine compares them by identity. */
    private final Map<ClientConnection, ChangedConnection> connections = new ConcurrentHashMap<>();

    TamperingTransport(Transport correct, Changes changes) {
        this.correct = correct;
        this.changes = changes;
    }

    /** What is sent instead of what a correct node sends. Called on any thread. */
    interface Changes {
        default PeerHello hello(int node, PeerHello correct) {
            return correct;
        }

        default List<Frame> toNode(int node, Frame correct) {
            return List.of(correct);
        }

        default List<Frame> toClient(Bytes key, Frame correct) {
            return List.of(correct);
        }

        /** These changes, but none before {@code begun} is true. */
        default Changes once(BooleanSupplier begun) {
            Changes later = this;
            return new Changes() {
                @Override
                public PeerHello hello(int node, PeerHello correct) {
                    return begun.getAsBoolean() ? later.hello(node, correct) : correct;
                }

                @Override
                public List<Frame> toNode(int node, Frame correct) {
                    return begun.getAsBoolean() ? later.toNode(node, correct) : List.of(correct);
                }

                @Override
                public List<Frame> toClient(Bytes key, Frame correct) {
                    return begun.getAsBoolean() ? later.toClient(key, correct) : List.of(correct);
                }
            };
        }
    }

    @Override
    public void send(int node, Lane lane, Frame frame) {
        changes.toNode(node, frame).forEach(other -> correct.send(node, lane, other));
    }

    @Override
    public void prepare(int node, Lane lane, Executor pool, Runnable task) {
        correct.prepare(node, lane, pool, task);
    }

    @Override
    public void afterReading(Runnable task) {
        correct.afterReading(task);
    }

    @Override
    public boolean inTransit(int node, Lane lane) {
        return correct.inTransit(node, lane);
    }

    @Override
    public boolean comparedSettings(int node) {
        return correct.comparedSettings(node);
    }

    @Override
    public void close() {
        correct.close();
    }

    @Override
    public void start(PeerReceiver peers, ClientReceiver clients) {
        correct.start(
                new PeerReceiver() {
                    @Override
                    public PeerHello hello(int node) {
                        return changes.hello(node, peers.hello(node));
                    }

                    @Override
                    public void connected(int node, PeerHello theirs) {
                        peers.connected(node, theirs);
                    }

                    @Override
                    public void disconnected(int node, boolean reset) {
                        peers.disconnected(node, reset);
                    }

                    @Override
                    public void received(int node, Lane lane, Frame frame, Flow flow) {
                        peers.received(node, lane, frame, flow);
                    }
                },
                new ClientReceiver() {
                    @Override
                    public void opened(ClientConnection client) {
                        clients.opened(changed(client));
                    }

                    @Override
                    public void received(ClientConnection client, Frame frame) {
                        clients.received(changed(client), frame);
                    }

                    @Override
                    public void closed(ClientConnection client) {
                        clients.closed(changed(client));
                        connections.remove(client);
                    }
                });
    }

    private ClientConnection changed(ClientConnection client) {
        return connections.computeIfAbsent(client, c -> new ChangedConnection(c, changes));
    }

    private record ChangedConnection(ClientConnection correct, Changes changes) implements ClientConnection {
        @Override
        public Bytes clientKey() {
            return correct.clientKey();
        }

        @Override
        public boolean admin() {
            return correct.admin();
        }

        @Override
        public void send(Frame frame) {
            changes.toClient(clientKey(), frame).forEach(correct::send);
        }

        @Override
        public void afterReading(Runnable task) {
            correct.afterReading(task);
        }

        @Override
        public void pause() {
            correct.pause();
        }

        @Override
        public void resume() {
            correct.resume();
        }

        @Override
        public void close(String reason) {
            correct.close(reason);
        }
    }
}
