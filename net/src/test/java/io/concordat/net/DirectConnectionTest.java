package io.concordat.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.change.EnrolledClient;
import io.concordat.config.Limits;
import io.concordat.net.ChangingCluster.Member;
import io.concordat.net.Recorder.Report;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.Transport.ClientDialer;
import io.concordat.transport.internal.OwnClient;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client of a member's own process needs no socket, and is treated like any other. */
@Timeout(60)
class DirectConnectionTest {
    private static final Report LOST = new Report("closed", "CONNECTION_LOST");

    private final ChangingCluster cluster = new ChangingCluster(true, "raft", 1);
    private final Member node = cluster.node(1).start(cluster.at(0));
    private final NettyDialer dialer = cluster.client(cluster.first.client, false);
    private final Recorder client = new Recorder(0);
    private ClientDialer.Link link;
    private ClientConnection connection;

    @BeforeEach
    void connect() throws InterruptedException {
        node.transport.admitDirectly(cluster.first.client.publicKey());
        dialer.dial(1, client);
        link = (ClientDialer.Link) client.await("opened").detail();
        connection = (ClientConnection) node.reports.await("client opened").detail();
    }

    @AfterEach
    void close() throws Exception {
        cluster.close();
    }

    @Test
    void onlyTheOwnKeyGetsByWithoutASocket() throws Exception {
        cluster.client(cluster.first.admin, false).dial(1, new Recorder(0));

        assertThat(node.reports.await("client opened").detail()).isNotInstanceOf(OwnClient.class);
        assertThat(connection).isInstanceOf(OwnClient.class);
        assertThat(node.transport.clientConnections()).isEqualTo(1);
    }

    @Test
    void requestsKeepTheirOrderOverAPause() throws Exception {
        connection.pause();
        for (int i = 0; i < 200; i++) {
            link.send(query(i));
        }
        assertThat(node.reports.quiet()).isTrue();
        connection.resume();

        for (int i = 0; i < 200; i++) {
            assertThat(node.reports.next()).isEqualTo(new Report("client sent", query(i)));
        }
    }

    @Test
    void onlyTheIoThreadPutsOffATaskUntilItHasRead() throws Exception {
        BlockingQueue<String> order = new LinkedBlockingQueue<>();
        connection.afterReading(() -> order.add("at once"));
        assertThat(order.poll()).isEqualTo("at once");

        node.transport.afterReading(() -> {
            connection.afterReading(() -> order.add("put off"));
            order.add("read");
        });
        assertThat(List.of(order.take(), order.take())).containsExactly("read", "put off");
    }

    @Test
    void aPausedConnectionHoldsNoMoreThanItsBound() throws Exception {
        connection.pause();
        Frame request = query(100_000);
        for (int i = 0; i < Limits.DEFAULTS.connectionOutboundBytes() / 100_000 + 2; i++) {
            link.send(request);
        }

        assertThat(client.next()).isEqualTo(LOST);
        assertThat(node.reports.next().what()).isEqualTo("client closed");
    }

    @Test
    void aRequestBeyondTheLimitDoesNotReachTheMember() throws Exception {
        link.send(query(Limits.DEFAULTS.clientFrameBytes()));

        assertThat(client.next()).isEqualTo(new Report("closed", "MALFORMED"));
        assertThat(node.reports.next().what()).isEqualTo("client closed");
    }

    @Test
    void aRevokedKeyIsCutOffAndStaysOut() throws Exception {
        node.follow(cluster.change(
                next -> next.withClients(List.of(new EnrolledClient("", cluster.first.admin.publicKey(), true)))));

        assertThat(client.next()).isEqualTo(new Report("closed", "WRONG_IDENTITY"));
        dialer.dial(1, client);
        assertThat(client.next()).isEqualTo(new Report("closed", "WRONG_IDENTITY"));
    }

    @Test
    void theClientLearnsThatTheMemberHasStopped() throws Exception {
        node.transport.close();

        assertThat(client.next()).isEqualTo(LOST);
    }

    @Test
    void theMemberLearnsThatTheClientHasClosed() throws Exception {
        dialer.close();

        assertThat(node.reports.next().what()).isEqualTo("client closed");
    }

    private static Frame query(int bytes) {
        return Frame.of(Frame.Kind.QUERY, 0, Bytes.EMPTY, Bytes.wrap(new byte[bytes]));
    }
}
