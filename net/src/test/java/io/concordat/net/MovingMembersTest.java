package io.concordat.net;

import static java.net.InetSocketAddress.createUnresolved;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.config.Limits;
import io.concordat.net.internal.handshake.Announcements;
import io.concordat.net.internal.socket.SocketKind;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** As pods. Every name resolves to the first loopback address for ever, as from an outdated cache. */
@Timeout(60)
class MovingMembersTest {
    private final TestCluster cluster = new TestCluster(true, 3);
    private final EpochHistory history = new EpochHistory(
            TestCluster.CLUSTER,
            new Roster(
                    "raft",
                    cluster.keys.entrySet().stream()
                            .map(key -> new ClusterMember(
                                    key.getKey(), key.getValue().publicKey(), true, "pod-" + key.getKey(), 1, 2, ""))
                            .toList()));

    @AfterEach
    void close() throws Exception {
        cluster.close();
    }

    /** It knows no address yet. */
    private NettyTransport bound(int node, int withKeyOf, InetSocketAddress address) {
        NettyTransport.Config config = new NettyTransport.Config(
                node,
                TestCluster.CLUSTER,
                TestCluster.AGREED,
                address,
                TestCluster.loopback(0),
                new TreeMap<>(),
                cluster.security(cluster.keys.get(withKeyOf)),
                Limits.DEFAULTS,
                1);
        NettyTransport transport =
                cluster.bound(config, SocketKind.best(), host -> new InetAddress[] {InetAddress.getLoopbackAddress()});
        transport.follow(history, Limits.DEFAULTS);
        return transport;
    }

    private NettyTransport bound(int node) {
        return bound(node, node, TestCluster.loopback(0));
    }

    private static Recorder start(int node, NettyTransport transport) {
        Recorder reports = new Recorder(node);
        transport.start(reports, reports);
        return reports;
    }

    @Test
    void aMemberIsReachedAtItsNewAddressWhileItsNameAndItsOldLinkRemain() throws Exception {
        NettyTransport first = bound(1);
        NettyTransport before = bound(2);
        int port = before.peerAddress().getPort();
        first.locate(2, createUnresolved("pod-2", port));
        start(2, before);
        start(1, first).await("connected 2");

        NettyTransport moved = bound(2, 2, new InetSocketAddress(TestCluster.secondLoopback(), port));
        moved.locate(1, first.peerAddress());
        start(2, moved).await("connected 1");
        assertThat(Announcements.inThisJvm(TestCluster.CLUSTER, 2).orElseThrow().address())
                .isEqualTo(TestCluster.secondLoopback());
    }

    @Test
    void onlyItsOwnKeyMovesAMember() {
        NettyTransport first = bound(1);
        start(1, first);
        for (NettyTransport visitor : List.of(bound(2, 3, TestCluster.loopback(0)), bound(3))) {
            visitor.locate(1, first.peerAddress());
            start(3, visitor);
            visitor.askForEpochs().join();
        }
        // One thread serves both visits.
        TestCluster.await(() -> Announcements.inThisJvm(TestCluster.CLUSTER, 3).isPresent());
        assertThat(Announcements.inThisJvm(TestCluster.CLUSTER, 2)).isEmpty();
    }

    @Test
    void twoMembersThatReachOnlyTheThirdMissEachOtherUntilOneOfThemIsDown() {
        NettyTransport first = bound(1);
        NettyTransport second = bound(2);
        NettyTransport third = bound(3);
        first.locate(3, third.peerAddress());
        second.locate(3, third.peerAddress());
        start(3, third);
        start(2, second);
        start(1, first);
        TestCluster.await(() -> third.connectedVoters() == 3
                && first.missingVoters().equals(List.of(2))
                && second.missingVoters().equals(List.of(1)));
        assertThat(third.missingVoters()).isEmpty();

        second.close();
        TestCluster.await(() -> first.missingVoters().isEmpty());
        assertThat(first.connectedVoters()).isEqualTo(2);
    }
}
