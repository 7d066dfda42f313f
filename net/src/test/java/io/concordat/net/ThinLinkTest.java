package io.concordat.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.Transport.ClientDialer;
import io.concordat.transport.Transport.Lane;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 or a client reaches node 2 through a relay, which passes on only as many packets as the test allows. */
@Timeout(60)
class ThinLinkTest {
    private final Recorder one = new Recorder(11);
    private final Recorder two = new Recorder(22);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void bothEndsSeeAFrameInTransitWhileItsBytesMove(boolean tls) throws Exception {
        try (TestCluster cluster = new TestCluster(tls, 2)) {
            NettyTransport receiver = cluster.bound(cluster.config(2));
            receiver.start(two, two);
            TcpProxy relay = cluster.proxy(receiver.peerAddress());
            NettyTransport sender = cluster.bound(cluster.config(1));
            sender.locate(2, relay.address());
            sender.start(one, one);
            one.await("connected 2");
            two.await("connected 1");
            relay.packets.drainPermits();

            sender.send(2, Lane.BULK, TestCluster.peerFrame("x".repeat(2 << 20)));
            TestCluster.await(() -> {
                relay.packets.release();
                return receiver.inTransit(1, Lane.BULK) && sender.inTransit(2, Lane.BULK);
            });
            assertThat(sender.inTransit(2, Lane.REPLICATION)).isFalse();

            // The frame is stuck now.
            TestCluster.await(() -> !receiver.inTransit(1, Lane.BULK) && !sender.inTransit(2, Lane.BULK));
            assertThat(two.quiet()).isTrue();
            relay.packets.release(TcpProxy.PLENTY);
            two.await("BULK from 1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClientSeesAPartialAnswerAndAnUnansweredUploadInTransit(boolean tls) throws Exception {
        try (TestCluster cluster = new TestCluster(tls, 2)) {
            NettyTransport node = cluster.bound(cluster.config(2));
            node.start(two, two);
            TcpProxy relay = cluster.proxy(node.clientAddress());
            NettyDialer dialer = cluster.dialer(cluster.client, false);
            dialer.locate(2, relay.address());
            dialer.dial(2, one);
            ClientDialer.Link link = (ClientDialer.Link) one.await("opened").detail();
            ClientConnection client =
                    (ClientConnection) two.await("client opened").detail();
            relay.packetsBack.drainPermits();

            client.send(Frame.of(Frame.Kind.QUERY_REPLY, 0, Bytes.EMPTY, Bytes.wrap(new byte[50_000])));
            // Less than one TLS record.
            relay.packetsBack.release(20);
            TestCluster.await(link::inTransit);

            relay.packetsBack.release(TcpProxy.PLENTY);
            one.await("received");
            TestCluster.await(() -> !link.inTransit());

            relay.packets.drainPermits();
            // So small that the socket stays writable.
            link.send(Frame.of(Frame.Kind.BUNDLE, 0, Bytes.EMPTY, Bytes.wrap(new byte[20_000])));
            TestCluster.await(link::inTransit);

            relay.packets.release(TcpProxy.PLENTY);
            client.send(Frame.of(Frame.Kind.STATUS_REPLY, 0, Bytes.EMPTY, Bytes.EMPTY));
            TestCluster.await(() -> !link.inTransit());
        }
    }
}
