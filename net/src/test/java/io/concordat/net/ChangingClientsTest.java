package io.concordat.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.config.Limits;
import io.concordat.net.ChangingCluster.Member;
import io.concordat.net.Recorder.Report;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;
import io.concordat.transport.Transport.ClientDialer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Connections of clients while their keys, the members and the protocol change. */
@Timeout(60)
class ChangingClientsTest {
    private static final Report UNKNOWN_KEY = new Report("closed", "WRONG_IDENTITY");

    @Test
    void aRevokedKeyIsCutOffANewOneAdmittedAndRolesChangeOnOpenConnections() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 1)) {
            Member node = cluster.node(1).start(cluster.at(0));
            Ed25519Key added = TestCluster.unknownKey();
            assertThat(dial(cluster.client(added, true), 1).next()).isEqualTo(UNKNOWN_KEY);
            Recorder revoked = opened(cluster.client(cluster.first.client, false));
            node.reports.await("client opened");
            Recorder demoted = opened(cluster.client(cluster.first.admin, true));
            ClientConnection ofDemoted = accepted(node);
            assertThat(ofDemoted.admin()).isTrue();

            node.follow(cluster.change(c -> c.withClients(List.of(
                    new EnrolledClient("", added.publicKey(), true),
                    new EnrolledClient("", cluster.first.admin.publicKey(), false)))));

            assertThat(revoked.next()).isEqualTo(UNKNOWN_KEY);
            assertThat(dial(cluster.client(cluster.first.client, false), 1).next())
                    .isEqualTo(UNKNOWN_KEY);
            assertThat(ofDemoted.admin()).isFalse();
            ofDemoted.send(Frame.of(Frame.Kind.REPLIES, 0, Bytes.EMPTY, Bytes.EMPTY));
            assertThat(demoted.next().what()).isEqualTo("received");
            opened(cluster.client(added, true));
            assertThat(accepted(node).admin()).isTrue();
            opened(cluster.client(cluster.first.admin, true));
            assertThat(accepted(node).admin()).isFalse();
        }
    }

    @Test
    void aClientWithOnlyOldKeysLearnsTheNewOnesWithinItsFirstDial() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 2)) {
            cluster.rotate(1);
            while (cluster.newest().after(0).configuration() != null) {
                cluster.change(same -> same);
            }
            cluster.node(1).start(cluster.newest());
            NettyDialer dialer = cluster.client(cluster.first.client, false);
            BlockingQueue<EpochUpdate> updates = new LinkedBlockingQueue<>();
            dialer.onEpochs(updates::add);
            opened(dialer);
            assertThat(updates.take().certificates().get(0))
                    .isEqualTo(cluster.newest().into(1));
        }
    }

    @Test
    void aDialerFindsAnAddedMemberAndMayBeAheadOfANode() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 1)) {
            NettyDialer dialer = cluster.client(cluster.first.client, false);
            cluster.node(1).start(cluster.at(0));
            ClusterMember added = cluster.machine(2);
            assertThat(dial(dialer, 2).next()).isEqualTo(new Report("closed", "CONNECTION_LOST"));
            dialer.follow(cluster.change(c -> c.withMember(added)));
            dialer.follow(cluster.at(0));
            opened(dialer);
            cluster.node(2).start(cluster.newest());
            assertThat(dial(dialer, 2).next().what()).isEqualTo("opened");
        }
    }

    @Test
    void anAdministratorConnectsAlthoughClientsHaveReachedTheLimit() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(false, "raft", 1)) {
            Member node = cluster.node(1).start(cluster.at(0));
            node.transport.follow(cluster.at(0), Limits.DEFAULTS.with(Map.of("connections", 1)));
            NettyDialer client = cluster.client(cluster.first.client, false);
            dial(client, 1).await("opened");

            assertThat(dial(client, 1).next()).isEqualTo(new Report("closed", "BUSY"));
            assertThat(dial(cluster.client(cluster.first.admin, true), 1).next().what())
                    .isEqualTo("opened");
        }
    }

    @Test
    void oneAdministratorCannotKeepOutAnother() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 1)) {
            Member node = cluster.node(1).start(cluster.at(0));
            Ed25519Key other = TestCluster.unknownKey();
            List<EnrolledClient> both = List.of(
                    new EnrolledClient("", other.publicKey(), true),
                    new EnrolledClient("", cluster.first.admin.publicKey(), true));
            node.transport.follow(
                    cluster.change(c -> c.withClients(both)), Limits.DEFAULTS.with(Map.of("connections", 1)));
            NettyDialer hostile = cluster.client(cluster.first.admin, true);
            for (int i = 0; i < 9; i++) {
                opened(hostile);
            }
            assertThat(dial(hostile, 1).next()).isEqualTo(new Report("closed", "BUSY"));
            assertThat(dial(cluster.client(other, true), 1).next().what()).isEqualTo("opened");
        }
    }

    @Test
    void newLimitsApplyToOpenConnectionsAndToTheNextOnes() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(false, "raft", 1)) {
            Member node = cluster.node(1).start(cluster.at(0));
            NettyDialer dialer = cluster.client(cluster.first.client, false);
            ClientDialer.Link link =
                    (ClientDialer.Link) dial(dialer, 1).await("opened").detail();
            ClientConnection connection = accepted(node);
            Limits limits = Limits.DEFAULTS.with(
                    Map.of("clientFrameBytes", 3 << 20, "connectionsPerClient", 1, "outboundBytes", 1 << 10));
            node.transport.follow(cluster.change(same -> same), limits);
            dialer.follow(cluster.newest(), limits);

            link.send(Frame.of(Frame.Kind.BUNDLE, 0, Bytes.EMPTY, Bytes.wrap(new byte[2 << 20])));
            assertThat(node.reports.next().what()).isEqualTo("client sent");
            assertThat(dial(dialer, 1).next()).isEqualTo(new Report("closed", "BUSY"));
            connection.send(Frame.of(Frame.Kind.REPLIES, 0, Bytes.EMPTY, Bytes.wrap(new byte[2 << 10])));
            assertThat(node.reports.next().what()).isEqualTo("client closed");
        }
    }

    private static Recorder dial(NettyDialer dialer, int node) {
        Recorder listener = new Recorder(0);
        dialer.dial(node, listener);
        return listener;
    }

    private static Recorder opened(NettyDialer dialer) throws InterruptedException {
        Recorder listener = dial(dialer, 1);
        assertThat(listener.next()).extracting(Report::what).isEqualTo("opened");
        return listener;
    }

    private static ClientConnection accepted(Member node) throws InterruptedException {
        return (ClientConnection) node.reports.await("client opened").detail();
    }
}
