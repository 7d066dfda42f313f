package io.concordat.simulation.internal.network;

import io.concordat.bytes.Bytes;
import io.concordat.simulation.internal.network.SimulatedNetwork.NodeEndpoint;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.ProcessCpu;
import io.concordat.simulation.internal.time.ProcessCpu.Work;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.Transport.ClientDialer;
import io.concordat.transport.internal.UploadWatch;
import java.util.concurrent.Executor;

/** A connection between the incarnations of a client and a node. It is reliable and in order until it ends. */
final class ClientLink {
    private static final String LOST = "CONNECTION_LOST";

    private final SimulatedNetwork network;
    private final Client client;
    private final NodeEndpoint node;
    private final Channel toNode;
    private final Channel toClient;
    private final Executor outbox;
    private final NodeSide nodeSide = new NodeSide();
    private final UploadWatch upload = new UploadWatch();
    private boolean accepted;
    private boolean closed;

    /** {@code key}: the client has proved that it holds this key. */
    record Client(int machine, Incarnation incarnation, Bytes key, ClientDialer.Listener listener) {}

    ClientLink(SimulatedNetwork network, Client client, NodeEndpoint node) {
        this.network = network;
        this.client = client;
        this.node = node;
        this.outbox = node.incarnation.cpu().newOutbox();
        Runnable damaged = () -> close("damaged frame");
        Runnable timedOut = () -> close("timed out");
        this.toNode = network.channel(
                client.machine,
                node.node,
                new Channel.End(
                        node.incarnation,
                        Activity.DELIVER,
                        frame -> node.clients().received(nodeSide, frame),
                        damaged,
                        timedOut));
        this.toClient = network.channel(
                node.node,
                client.machine,
                new Channel.End(client.incarnation, Activity.CLIENT, this::received, damaged, timedOut));
    }

    private void received(Frame frame) {
        upload.answered();
        client.listener.received(frame);
    }

    void open() {
        network.time.after(1_000, node.incarnation, Activity.CONNECT, () -> {
            if (!closed) {
                accepted = true;
                node.clients().opened(nodeSide);
            }
        });
        long arrival = network.time.now() + 2_000 + network.latency(node.node, client.machine);
        toClient.notBefore(arrival + 1);
        network.time.at(arrival, client.incarnation, Activity.CLIENT, () -> {
            if (!closed) {
                client.listener.opened(new ClientSide());
            }
        });
    }

    boolean leadsTo(int number) {
        return node.node == number;
    }

    boolean leadsToEndedProcess() {
        return !node.incarnation.alive();
    }

    boolean comesFrom(int machine) {
        return client.machine == machine;
    }

    void clientReads(boolean whether) {
        if (whether) {
            toClient.resume();
        } else {
            toClient.pause();
        }
    }

    boolean belongsTo(Incarnation process) {
        return client.incarnation == process;
    }

    boolean isBetween(int a, int b) {
        return (leadsTo(a) && comesFrom(b)) || (leadsTo(b) && comesFrom(a));
    }

    /** Ends the connection on both sides. The client may learn of the end before it has learned of the connection. */
    void close(String reason) {
        if (closed) {
            return;
        }
        closed = true;
        toNode.close();
        toClient.close();
        network.closed(this);
        long toNodeNanos = network.latency(client.machine, node.node) + 2_000;
        network.time.after(toNodeNanos, node.incarnation, Activity.CONNECT, () -> {
            if (accepted) {
                node.clients().closed(nodeSide);
            }
        });
        long toClientNanos = network.latency(node.node, client.machine) + 2_000;
        network.time.after(
                toClientNanos, client.incarnation, Activity.CLIENT, () -> client.listener.closed(LOST, reason));
    }

    private final class ClientSide implements ClientDialer.Link {
        @Override
        public void send(Frame frame) {
            client.incarnation.effect();
            // A connection never delivers a frame twice, but the retries of the production client arrive twice.
            toNode.send(frame, false);
            upload.sent(frame, network.time.now());
        }

        @Override
        public boolean inTransit() {
            return toClient.hasPartialFrame() || toNode.fillsSocket() || upload.isUploading(network.time.now());
        }

        @Override
        public void close() {
            ClientLink.this.close("closed by the client");
        }
    }

    private final class NodeSide implements ClientConnection {
        private long bytesInOutbox;

        @Override
        public Bytes clientKey() {
            return client.key;
        }

        @Override
        public boolean admin() {
            return network.administers(client.machine);
        }

        @Override
        public void send(Frame frame) {
            node.incarnation.effect();
            node.incarnation.cpu().charge(Work.BYTE, frame.length());
            bytesInOutbox += frame.length();
            outbox.execute(() -> {
                bytesInOutbox -= frame.length();
                if (!toClient.send(frame, false)) {
                    ClientLink.this.close("the client does not read");
                }
            });
        }

        @Override
        public boolean offer(Frame answer) {
            return toClient.hasRoomFor(answer, bytesInOutbox) && ClientConnection.super.offer(answer);
        }

        @Override
        public void close(String reason) {
            outbox.execute(() -> {
                if (!network.link(node.node, client.machine).isSilent()) {
                    ClientLink.this.close(reason);
                }
            });
        }

        @Override
        public void afterReading(Runnable task) {
            ProcessCpu cpu = node.incarnation.cpu();
            if (cpu.isReading()) {
                cpu.afterReading(task);
            } else {
                task.run();
            }
        }

        @Override
        public void pause() {
            toNode.pause();
        }

        @Override
        public void resume() {
            toNode.resume();
        }
    }
}
