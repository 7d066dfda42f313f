package io.concordat.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.net.Recorder.Report;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.Transport.Lane;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** All cases share one wait of 30 s. The healthy connections are older, so they would be dropped first. */
@Tag("slow")
@Timeout(180)
class DeadBehindProxyTest {
    private final Recorder one = new Recorder(11);
    private final Recorder two = new Recorder(22);
    private final Recorder client = new Recorder(0);

    @Test
    void membersAndClientsGiveUpOnlyTheDeadConnections() throws Exception {
        try (TestCluster healthy = new TestCluster(true, 2);
                TestCluster cluster = new TestCluster(true, 2)) {
            List<Recorder> undisturbed = idleMembersAndAClientThatIsNotRead(healthy);
            NettyTransport second = cluster.bound(cluster.config(2));
            second.start(two, new Recorder(0));
            TcpProxy forMembers = cluster.proxy(second.peerAddress());
            TcpProxy forClients = cluster.proxy(second.clientAddress());
            NettyTransport first = cluster.bound(cluster.config(1));
            first.locate(2, forMembers.address());
            first.start(one, one);
            one.await("connected 2");
            two.await("connected 1");
            NettyDialer dialer = cluster.dialer(cluster.client, false);
            dialer.locate(2, forClients.address());
            dialer.dial(2, client);
            client.await("opened");

            forMembers.silenceConnections();
            forClients.silenceConnections();

            assertThat(client.next(90)).isEqualTo(new Report("closed", "CONNECTION_LOST"));
            // Silence does not show that the peer's process has ended.
            assertThat(one.next(90)).isEqualTo(new Report("disconnected 2", false));
            assertThat(two.next()).isEqualTo(new Report("disconnected 1", false));
            one.await("connected 2");
            first.send(2, Lane.BULK, TestCluster.peerFrame("again"));
            two.await("BULK from 1");
            assertThat(undisturbed).allMatch(Recorder::quiet);
        }
    }

    private static List<Recorder> idleMembersAndAClientThatIsNotRead(TestCluster cluster) throws Exception {
        Recorder first = new Recorder(11);
        Recorder second = new Recorder(22);
        cluster.startPair(first, second);
        first.await("connected 2");
        second.await("connected 1");
        Recorder clients = new Recorder(0);
        NettyDialer dialer = cluster.dialer(cluster.client, false);
        for (int node = 1; node <= 2; node++) {
            dialer.dial(node, clients);
            clients.await("opened");
        }
        first.await("client opened");
        ((ClientConnection) second.await("client opened").detail()).pause();
        return List.of(first, second, clients);
    }
}
