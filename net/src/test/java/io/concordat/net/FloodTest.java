package io.concordat.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.Release;
import io.concordat.config.Limits;
import io.concordat.net.internal.frame.FrameCodec.FrameEncoder;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Hello.ConnectionRole;
import io.concordat.pacing.internal.PortBudget;
import io.concordat.pacing.internal.PortBudget.Use;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that have a key and use it to hold as much of a node as they can. */
@Timeout(60)
@Tag("slow")
class FloodTest {
    private final Recorder node = new Recorder(22);
    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void framesBegunAndNotEndedAreBoundedOverAllConnections() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 1)) {
            NettyTransport transport = started(cluster, limits(2 << 20, 64 << 20, 1_000));
            // One alone may hold a half: it counts for its key, and for all.
            byte[] begun = wire(Frame.of(Frame.Kind.BUNDLE, 0, Bytes.EMPTY, Bytes.wrap(new byte[600 << 10])));
            for (int i = 0; i < 8; i++) {
                Socket socket = client(cluster, transport);
                try {
                    socket.getOutputStream().write(begun, 0, begun.length - 1);
                } catch (IOException cutOff) {
                    assertThat(i).isPositive();
                }
                assertThat(transport.clientBytes()).isLessThanOrEqualTo(2 << 20);
            }
            TestCluster.await(() -> transport.counters().noRoom.sum() > 0);
            Socket honest = client(cluster, transport);
            say(honest, "small");
            closeSockets();
            TestCluster.await(() -> transport.clientBytes() == 0 && transport.clientConnections() == 0);
        }
    }

    @Test
    void N23_theClientPortAndTheOtherPortsShareOneBudget() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 1)) {
            NettyTransport transport = started(cluster, limits(8 << 20, 8 << 20, 1_000));
            byte[] large = wire(Frame.of(Frame.Kind.BUNDLE, 0, Bytes.EMPTY, Bytes.wrap(new byte[900 << 10])));
            PortBudget.Account other = transport.budget().open();
            assertThat(other.take(Use.SMALL_CALLS, 14 << 20)).isTrue();
            assertThat(other.take(Use.CONNECTIONS, 1 << 20)).isTrue();
            Socket refused = client(cluster, transport);
            say(refused, "a small request passes");
            refused.getOutputStream().write(large);
            refused.shutdownOutput();
            assertThat(refused.getInputStream().readAllBytes())
                    .asString(StandardCharsets.ISO_8859_1)
                    .contains("BUSY", "no room for a request of this size");

            other.give(Use.SMALL_CALLS, 14 << 20);
            other.give(Use.CONNECTIONS, 1 << 20);
            Socket admitted = client(cluster, transport);
            admitted.getOutputStream().write(large, 0, large.length - 1);
            TestCluster.await(() -> transport.clientBytes() >= 900 << 10);
            assertThat(other.take(Use.SMALL_CALLS, 14 << 20)).isFalse();
            admitted.getOutputStream().write(large, large.length - 1, 1);
            node.await("client sent");
            TestCluster.await(() -> other.take(Use.SMALL_CALLS, 14 << 20));
        }
    }

    @Test
    void whoDoesNotEndAFrameIsCutOffOnceAndWhoIsIdleIsNot() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 1)) {
            NettyTransport transport = started(cluster, limits(32 << 20, 64 << 20, 1_000));
            Socket loris = client(cluster, transport);
            Socket idle = client(cluster, transport);
            loris.getOutputStream().write(new byte[] {(byte) 0xC0});
            // The node has one I/O thread: what it reads of the idle one's second frame, it reads after the loris'
            // byte.
            say(idle, "one");
            say(idle, "two");
            CountDownLatch looked = node.holdAt("three");
            idle.getOutputStream().write(bundle("three"));
            node.await("client sent");
            transport.closeStalled(0);
            transport.closeStalled(0);
            looked.countDown();
            TestCluster.await(() -> transport.clientConnections() == 1);
            say(idle, "still here");
            assertThat(transport.counters().slowSenders.sum())
                    .as("both looks saw the same one")
                    .isEqualTo(1);
            assertThat(loris.getInputStream().readAllBytes()).isNotNull();
        }
    }

    private void say(Socket client, String text) throws Exception {
        client.getOutputStream().write(bundle(text));
        node.await("client sent");
    }

    private static byte[] bundle(String text) {
        return wire(Frame.of(Frame.Kind.BUNDLE, 0, Bytes.EMPTY, Bytes.utf8(text)));
    }

    @Test
    void manySlowReadersTogetherHoldNoMoreThanTheCommonBound() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 1)) {
            NettyTransport transport = started(cluster, limits(32 << 20, 4 << 20, 1_000));
            Frame reply = Frame.of(Frame.Kind.REPLIES, 0, Bytes.EMPTY, Bytes.wrap(new byte[128 << 10]));
            List<ClientConnection> readers = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                readers.add(accepted(cluster, transport));
            }
            for (int round = 0; round < 400; round++) {
                readers.forEach(reader -> reader.send(reply));
                assertThat(transport.clientBytes()).isLessThanOrEqualTo(4 << 20);
            }
            TestCluster.await(() -> transport.counters().slowReaders.sum() == 6);
            TestCluster.await(() -> transport.clientBytes() == 0 && transport.clientConnections() == 0);
        }
    }

    @Test
    void aReconnectStormIsLetInAtItsPace() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 1)) {
            NettyTransport transport = started(cluster, limits(32 << 20, 64 << 20, 20));
            long began = System.nanoTime();
            // The listening socket takes up to sixteen at once.
            for (int i = 0; i < 60; i++) {
                client(cluster, transport).close();
            }
            assertThat(System.nanoTime() - began)
                    .as("20 at once, the rest at 20 a second")
                    .isGreaterThan(1_000_000_000L);
            TestCluster.await(() -> transport.clientConnections() == 0);
            assertThat(transport.clientBytes()).isZero();
        }
    }

    /** The flood alone would take the port twelve seconds, and the port closes a connection after five. */
    @Test
    void X4_aClientConnectsWhileAnotherAddressFloods() throws Exception {
        InetAddress other = TestCluster.secondLoopback();
        assumeTrue(other instanceof Inet4Address, "this system has one IPv4 loopback address");
        try (TestCluster cluster = new TestCluster(false, 1)) {
            NettyTransport transport = started(cluster, limits(32 << 20, 64 << 20, 8));
            InetSocketAddress port = transport.clientAddress();
            for (int i = 0; i < 100; i++) {
                Socket flood = new Socket(port.getAddress(), port.getPort(), other, 0);
                sockets.add(flood);
                flood.getOutputStream().write(wire(hello(cluster).toFrame()));
            }
            Socket honest = open(port);
            honest.getOutputStream().write(wire(hello(cluster).toFrame()));
            assertThat(honest.getInputStream().read()).isNotNegative();
        }
    }

    @Test
    void X5_thePortForNodesLetsHandshakesInAtItsPaceToo() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 1)) {
            NettyTransport transport = started(cluster, limits(32 << 20, 64 << 20, 8));
            InetSocketAddress port = transport.peerAddress();
            List<Socket> flood = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                flood.add(open(port));
                flood.get(i).getOutputStream().write(wire(hello(cluster).toFrame()));
            }
            int answered = 0;
            for (Socket socket : flood) {
                try {
                    answered += socket.getInputStream().read() >= 0 ? 1 : 0;
                } catch (IOException reset) {
                    assertThat(reset).hasMessageContaining("reset");
                }
            }
            assertThat(answered).as("the others were closed unread").isBetween(8, 150);
        }
    }

    private ClientConnection accepted(TestCluster cluster, NettyTransport transport) throws Exception {
        Socket socket = open(transport.clientAddress());
        socket.getOutputStream().write(wire(hello(cluster).toFrame()));
        return (ClientConnection) node.await("client opened").detail();
    }

    /** A connection whose hello was answered. */
    private Socket client(TestCluster cluster, NettyTransport transport) throws Exception {
        Socket socket = open(transport.clientAddress());
        socket.getOutputStream().write(wire(hello(cluster).toFrame()));
        assertThat(socket.getInputStream().read()).isNotNegative();
        return socket;
    }

    private Socket open(InetSocketAddress port) throws IOException {
        Socket socket = new Socket(port.getAddress(), port.getPort());
        socket.setSoTimeout(30_000);
        sockets.add(socket);
        return socket;
    }

    private NettyTransport started(TestCluster cluster, Limits limits) {
        NettyTransport.Config config = cluster.config(1);
        NettyTransport transport = cluster.bound(new NettyTransport.Config(
                1,
                config.cluster(),
                config.agreed(),
                config.peerListen(),
                config.clientListen(),
                config.peers(),
                config.security(),
                limits,
                1));
        transport.start(node, node);
        return transport;
    }

    private static Limits limits(int receiving, int outbound, int handshakes) {
        return Limits.DEFAULTS.with(
                Map.of("receivingBytes", receiving, "outboundBytes", outbound, "handshakesPerSecond", handshakes));
    }

    private static Hello hello(TestCluster cluster) {
        return new Hello(
                1,
                1,
                TestCluster.CLUSTER,
                ConnectionRole.CLIENT,
                0,
                1,
                null,
                0,
                Hello.NO_FACTS,
                new TreeMap<>(),
                cluster.client.publicKey(),
                0,
                Bytes.EMPTY,
                Release.NUMBER);
    }

    private static byte[] wire(Frame frame) {
        var buffer = FrameEncoder.encode(UnpooledByteBufAllocator.DEFAULT, frame);
        try {
            return ByteBufUtil.getBytes(buffer);
        } finally {
            buffer.release();
        }
    }
}
