package io.concordat.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.transport.Transport.Lane;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 1 reaches node 2 through a relay, which passes on only as many packets as the test allows. */
@Timeout(60)
class ThinLinkTest {
    private static final int PACKET_BYTES = 100;
    private static final int PLENTY = 1_000_000;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Semaphore packets = new Semaphore(PLENTY);
    private final Recorder one = new Recorder(11);
    private final Recorder two = new Recorder(22);

    @AfterEach
    void endRelay() {
        threads.shutdownNow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void bothEndsSeeAFrameInTransitWhileItsBytesMove(boolean tls) throws Exception {
        try (TestCluster cluster = new TestCluster(tls, 2);
                ServerSocket relay = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            NettyTransport receiver = cluster.bound(cluster.config(2));
            receiver.start(two, two);
            var unusedRelay = threads.submit(() -> accept(relay, receiver.peerAddress()));
            NettyTransport sender = cluster.bound(cluster.config(1));
            sender.locate(2, TestCluster.loopback(relay.getLocalPort()));
            sender.start(one, one);
            one.await("connected 2");
            two.await("connected 1");
            packets.drainPermits();

            sender.send(2, Lane.BULK, TestCluster.peerFrame("x".repeat(2 << 20)));
            TestCluster.await(() -> {
                packets.release();
                return receiver.inTransit(1, Lane.BULK) && sender.inTransit(2, Lane.BULK);
            });
            assertThat(sender.inTransit(2, Lane.REPLICATION)).isFalse();

            // The frame is stuck now.
            TestCluster.await(() -> !receiver.inTransit(1, Lane.BULK) && !sender.inTransit(2, Lane.BULK));
            assertThat(two.quiet()).isTrue();
            packets.release(PLENTY);
            two.await("BULK from 1");
        }
    }

    private Void accept(ServerSocket relay, InetSocketAddress target) throws IOException {
        while (true) {
            Socket near = relay.accept();
            Socket far = new Socket(target.getAddress(), target.getPort());
            var unusedThere = threads.submit(() -> pass(near, far, packets));
            var unusedBack = threads.submit(() -> pass(far, near, new Semaphore(PLENTY)));
        }
    }

    private static Void pass(Socket from, Socket to, Semaphore allowed) throws IOException, InterruptedException {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] packet = new byte[PACKET_BYTES];
            int length;
            while ((length = from.getInputStream().read(packet)) > 0) {
                allowed.acquire();
                to.getOutputStream().write(packet, 0, length);
            }
            return null;
        }
    }
}
