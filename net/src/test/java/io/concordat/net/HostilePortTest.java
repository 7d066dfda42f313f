package io.concordat.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.Release;
import io.concordat.config.Limits;
import io.concordat.net.internal.frame.FrameCodec.FrameEncoder;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Hello.ConnectionRole;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.Transport.ClientDialer;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerReceiver;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Hostile connections do not disturb the other clients and nodes. */
@Timeout(60)
@Tag("slow")
class HostilePortTest {
    private final Recorder node = new Recorder(22);

    @Test
    void anythingButAHelloEndsTheConnection() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 1)) {
            NettyTransport transport = started(cluster, Limits.DEFAULTS);
            byte[] noise = new byte[5_000];
            new Random(3).nextBytes(noise);
            byte[] longHello = wire(Frame.of(Frame.Kind.HELLO, 0, Bytes.wrap(new byte[4_097]), Bytes.EMPTY));
            byte[] badHello = wire(Frame.of(Frame.Kind.HELLO, 0, Bytes.wrap(new byte[] {-1, -1, -1}), Bytes.EMPTY));
            byte[] bundle = wire(Frame.of(Frame.Kind.BUNDLE, 0, Bytes.EMPTY, Bytes.utf8("commands")));
            for (byte[] opening : List.of(noise, longHello, badHello, bundle)) {
                for (InetSocketAddress port : List.of(transport.peerAddress(), transport.clientAddress())) {
                    assertThat(answerTo(port, opening)).isZero();
                }
            }
            assertThat(transport.counters().malformed.sum()).isEqualTo(8);
            assertThat(node.quiet()).isTrue();
        }
    }

    @Test
    void aTlsPortIgnoresPlaintext() throws Exception {
        try (TestCluster cluster = new TestCluster(true, 1)) {
            NettyTransport transport = started(cluster, Limits.DEFAULTS);
            Hello hello = new Hello(
                    1,
                    1,
                    TestCluster.CLUSTER,
                    ConnectionRole.ADMIN,
                    0,
                    1,
                    null,
                    1,
                    Hello.NO_FACTS,
                    TestCluster.AGREED,
                    cluster.admin.publicKey(),
                    0,
                    Bytes.EMPTY,
                    Release.NUMBER);
            try (Socket socket = open(transport.clientAddress())) {
                socket.getOutputStream().write(wire(hello.toFrame()));
                byte[] answer = socket.getInputStream().readAllBytes();
                // At most a TLS alert; never one of our frames.
                assertThat(answer.length).isLessThan(Frame.FIXED_LENGTH);
            }
            // TLS closes the socket first and reports it afterwards.
            TestCluster.await(() -> transport.counters().malformed.sum() == 1);
            assertThat(node.quiet()).isTrue();
        }
    }

    @Test
    void whoTricklesItsHelloIsCutOffInTime() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 1)) {
            NettyTransport transport = started(cluster, Limits.DEFAULTS);
            long start = System.nanoTime();
            assertThat(answerTo(transport.clientAddress(), new byte[] {(byte) 0xC0}))
                    .isZero();
            assertThat(System.nanoTime() - start).isGreaterThan(4_000_000_000L);
            assertThat(transport.counters().helloTimeouts.sum()).isEqualTo(1);
        }
    }

    @Test
    void aFloodOfHalfOpenConnectionsDoesNotKeepOthersOut() throws Exception {
        try (TestCluster cluster = new TestCluster(true, 1)) {
            NettyTransport transport = started(cluster, limits(8, 64, 1 << 20));
            List<Socket> flood = new ArrayList<>();
            try {
                for (int i = 0; i < 40; i++) {
                    flood.add(open(transport.clientAddress()));
                }
                for (int i = 0; i < 32; i++) {
                    assertThat(flood.get(i).getInputStream().read()).isEqualTo(-1);
                }
                Recorder listener = new Recorder(0);
                cluster.dialer(cluster.client, false).dial(1, listener);
                listener.await("opened");
                assertThat(transport.counters().evicted.sum()).isEqualTo(33);
            } finally {
                for (Socket socket : flood) {
                    socket.close();
                }
            }
        }
    }

    @Test
    void oneKeyHasOnlySoManyConnections() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 1)) {
            started(cluster, limits(64, 2, 1 << 20));
            NettyDialer dialer = cluster.dialer(cluster.client, false);
            Recorder first = new Recorder(0);
            Recorder second = new Recorder(0);
            Recorder third = new Recorder(0);
            dialer.dial(1, first);
            ClientDialer.Link link = (ClientDialer.Link) first.await("opened").detail();
            dialer.dial(1, second);
            second.await("opened");
            dialer.dial(1, third);
            assertThat(third.next()).isEqualTo(new Recorder.Report("closed", "BUSY"));
            link.close();
            node.await("client closed");
            dialer.dial(1, third);
            third.await("opened");
        }
    }

    @Test
    void aClientThatDoesNotReadIsCutOff() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 1)) {
            NettyTransport transport = started(cluster, limits(64, 64, 1 << 20));
            try (Socket socket = open(transport.clientAddress())) {
                socket.getOutputStream().write(wire(clientHello(cluster).toFrame()));
                ClientConnection client =
                        (ClientConnection) node.await("client opened").detail();
                Frame reply = Frame.of(Frame.Kind.REPLIES, 0, Bytes.EMPTY, Bytes.wrap(new byte[256 << 10]));
                for (int i = 0; i < 1_000 && transport.counters().slowReaders.sum() == 0; i++) {
                    client.send(reply);
                }
                node.await("client closed");
                assertThat(transport.counters().slowReaders.sum()).isEqualTo(1);
                TestCluster.await(() -> transport.clientBytes() == 0 && transport.clientConnections() == 0);
            }
        }
    }

    @Test
    void answersToReadsLeaveRoomForTheResultsOfCommands() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 1)) {
            NettyTransport transport = started(cluster, Limits.DEFAULTS);
            try (Socket socket = open(transport.clientAddress())) {
                socket.getOutputStream().write(wire(clientHello(cluster).toFrame()));
                ClientConnection client =
                        (ClientConnection) node.await("client opened").detail();
                Frame large = Frame.of(Frame.Kind.REPLIES, 0, Bytes.EMPTY, Bytes.wrap(new byte[1 << 20]));
                int taken = 0;
                for (int i = 0; i < 100; i++) {
                    taken += client.offer(large) ? 1 : 0;
                }
                for (int i = 0; i < 3; i++) {
                    client.send(large);
                }

                assertThat(taken).isBetween(4, 99);
                assertThat(transport.counters().slowReaders.sum()).isZero();
            }
        }
    }

    @Test
    void aClientCannotSpeakAsANode() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 1)) {
            NettyTransport transport = started(cluster, Limits.DEFAULTS);
            try (Socket socket = open(transport.clientAddress())) {
                socket.getOutputStream().write(wire(clientHello(cluster).toFrame()));
                node.await("client opened");
                socket.getOutputStream().write(wire(TestCluster.peerFrame("vote")));
                assertThat(node.next().what()).isEqualTo("client closed");
                assertThat(transport.counters().malformed.sum()).isEqualTo(1);
            }
        }
    }

    @Test
    void aReceiverThatPausesIsNotReadTo() throws Exception {
        CompletableFuture<PeerReceiver.Flow> flow = new CompletableFuture<>();
        AtomicInteger received = new AtomicInteger();
        Recorder pausing = new Recorder(22);
        PeerReceiver two = new PeerReceiver() {
            @Override
            public PeerHello hello(int peer) {
                return pausing.hello(peer);
            }

            @Override
            public void connected(int peer, PeerHello theirs) {
                pausing.connected(peer, theirs);
            }

            @Override
            public void disconnected(int peer, boolean reset) {
                pausing.disconnected(peer, reset);
            }

            @Override
            public void received(int peer, Lane lane, Frame frame, Flow ofLane) {
                if (received.incrementAndGet() == 1) {
                    ofLane.pause();
                    flow.complete(ofLane);
                }
                if (lane == Lane.CONTROL || frame.payloadLength() == 4) {
                    pausing.received(peer, lane, Frame.of(Frame.Kind.PEER, 0, Bytes.EMPTY, Bytes.EMPTY), ofLane);
                }
            }
        };
        try (TestCluster cluster = new TestCluster(false, 2)) {
            cluster.bound(cluster.config(2)).start(two, node);
            NettyTransport first = cluster.bound(cluster.config(1));
            Recorder one = new Recorder(11);
            first.start(one, one);
            one.await("connected 2");
            pausing.await("connected 1");
            Frame large = Frame.of(Frame.Kind.PEER, 0, Bytes.EMPTY, Bytes.wrap(new byte[256 << 10]));
            first.send(2, Lane.BULK, large);
            PeerReceiver.Flow paused = flow.get(20, TimeUnit.SECONDS);
            int sent = 1;
            while (first.counters().droppedFrames.sum() == 0 && sent < 1_000) {
                first.send(2, Lane.BULK, large);
                sent++;
            }
            // The bound is reached, the paused lane has delivered no more, and the other lane is as free as ever.
            assertThat(first.counters().droppedFrames.sum()).isEqualTo(1);
            assertThat(received.get()).isLessThanOrEqualTo(2);
            first.send(2, Lane.CONTROL, TestCluster.peerFrame("vote"));
            assertThat(pausing.next().what()).isEqualTo("CONTROL from 1");
            paused.resume();
            int all = sent;
            TestCluster.await(() -> received.get() >= all);
            first.send(2, Lane.BULK, TestCluster.peerFrame("last"));
            assertThat(pausing.next().what()).isEqualTo("BULK from 1");
        }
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

    private static Limits limits(int halfOpen, int perClient, int outbound) {
        return Limits.DEFAULTS.with(Map.of(
                "halfOpenConnections",
                halfOpen,
                "connectionsPerClient",
                perClient,
                "connectionOutboundBytes",
                outbound));
    }

    private static Hello clientHello(TestCluster cluster) {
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

    private static int answerTo(InetSocketAddress port, byte[] opening) throws Exception {
        try (Socket socket = open(port)) {
            socket.getOutputStream().write(opening);
            return socket.getInputStream().readAllBytes().length;
        } catch (java.net.SocketException reset) {
            return 0;
        }
    }

    private static Socket open(InetSocketAddress port) throws Exception {
        Socket socket = new Socket(port.getAddress(), port.getPort());
        socket.setSoTimeout(30_000);
        return socket;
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
