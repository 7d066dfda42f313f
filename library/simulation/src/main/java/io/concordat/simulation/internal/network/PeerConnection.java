package io.concordat.simulation.internal.network;

import io.concordat.simulation.internal.network.SimulatedNetwork.NodeEndpoint;
import io.concordat.simulation.internal.time.ProcessCpu.Work;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerReceiver;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * All lanes between the incarnations of two nodes. Hellos are exchanged first. A side that gets {@code connected} also
 * gets {@code disconnected} exactly once, unless its incarnation ends.
 */
final class PeerConnection {
    final boolean comparedSettings;
    final long number;
    private final SimulatedNetwork network;
    private final Side first;
    private final Side second;
    private boolean closed;

    private final class Side {
        final NodeEndpoint endpoint;
        final int node;
        final Map<Lane, Channel> outgoing = new EnumMap<>(Lane.class);
        final Map<Lane, Executor> outboxes = new EnumMap<>(Lane.class);
        boolean connected;

        Side(NodeEndpoint endpoint) {
            this.endpoint = endpoint;
            this.node = endpoint.node;
        }

        void connectTo(Side to) {
            for (Lane lane : Lane.values()) {
                Flow flow = new Flow();
                Channel channel = network.channel(
                        node,
                        to.node,
                        new Channel.End(
                                to.endpoint.incarnation,
                                Activity.DELIVER,
                                frame -> {
                                    if (!closed) {
                                        to.endpoint.peers().received(node, lane, frame, flow);
                                    }
                                },
                                () -> network.broken(PeerConnection.this, false, false),
                                () -> timedOut(to)));
                flow.channel = channel;
                outgoing.put(lane, channel);
                outboxes.put(lane, endpoint.incarnation.cpu().newOutbox());
            }
        }

        /** This side then closes its other lanes, which the peer cannot tell from the end of a process. */
        private void timedOut(Side to) {
            boolean noticed = !network.link(node, to.node).isDown();
            network.broken(PeerConnection.this, noticed && to == first, noticed && to == second);
        }

        void disconnect(int peer, boolean reset) {
            if (connected) {
                connected = false;
                endpoint.disconnected(peer, reset);
            }
        }
    }

    private static final class Flow implements PeerReceiver.Flow {
        private @Nullable Channel channel;

        @Override
        public void pause() {
            if (channel != null) {
                channel.pause();
            }
        }

        @Override
        public void resume() {
            if (channel != null) {
                channel.resume();
            }
        }
    }

    PeerConnection(SimulatedNetwork network, NodeEndpoint first, NodeEndpoint second, boolean comparedSettings) {
        this.comparedSettings = comparedSettings;
        this.number = network.nextConnection();
        this.network = network;
        this.first = new Side(first);
        this.second = new Side(second);
        this.first.connectTo(this.second);
        this.second.connectTo(this.first);
    }

    /** The first side sends its hello, the second one answers. Each is connected when the other's hello arrives. */
    void open() {
        network.time.after(1_000, first.endpoint.incarnation, Activity.CONNECT, () -> {
            if (closed) {
                return;
            }
            PeerHello hello = first.endpoint.peers().hello(second.node);
            network.time.after(
                    network.latency(first.node, second.node),
                    second.endpoint.incarnation,
                    Activity.CONNECT,
                    () -> answer(hello));
        });
    }

    private void answer(PeerHello hello) {
        if (closed) {
            return;
        }
        PeerHello reply = second.endpoint.peers().hello(first.node);
        long arrival = network.time.now() + network.latency(second.node, first.node);
        second.outgoing.values().forEach(c -> c.notBefore(arrival + 1));
        network.time.at(arrival, first.endpoint.incarnation, Activity.CONNECT, () -> {
            if (!closed) {
                first.connected = true;
                first.endpoint.connected(second.node, reply);
            }
        });
        second.connected = true;
        second.endpoint.connected(first.node, hello);
    }

    boolean isBetween(int a, int b) {
        return (first.node == a && second.node == b) || (first.node == b && second.node == a);
    }

    boolean touches(int node) {
        return first.node == node || second.node == node;
    }

    boolean hasEndedProcess() {
        return !first.endpoint.incarnation.alive() || !second.endpoint.incarnation.alive();
    }

    boolean established() {
        return first.connected && second.connected && !closed;
    }

    boolean inTransit(Lane lane) {
        return established()
                && (Objects.requireNonNull(first.outgoing.get(lane)).inTransit()
                        || Objects.requireNonNull(second.outgoing.get(lane)).inTransit());
    }

    void send(int from, Lane lane, Frame frame) {
        Side side = first.node == from ? first : second;
        if (side.connected && !closed) {
            side.endpoint.incarnation.cpu().charge(Work.BYTE, frame.length());
            Channel channel = Objects.requireNonNull(side.outgoing.get(lane));
            Objects.requireNonNull(side.outboxes.get(lane)).execute(() -> channel.send(frame, true));
        }
    }

    /** Ends the connection; {@code resetAtFirst}: the kernel of that side reports it at once. */
    void close(boolean resetAtFirst, boolean resetAtSecond) {
        if (closed) {
            return;
        }
        closed = true;
        first.outgoing.values().forEach(Channel::close);
        second.outgoing.values().forEach(Channel::close);
        first.disconnect(second.node, resetAtFirst);
        second.disconnect(first.node, resetAtSecond);
    }

    /** Whether this connection joins exactly these two incarnations. */
    boolean joins(NodeEndpoint a, NodeEndpoint b) {
        return contains(a) && contains(b);
    }

    boolean contains(NodeEndpoint endpoint) {
        return first.endpoint == endpoint || second.endpoint == endpoint;
    }

    boolean firstIs(int node) {
        return first.node == node;
    }
}
