package io.concordat.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import io.concordat.net.ChangingCluster.Member;
import io.concordat.net.Recorder.Report;
import io.concordat.transport.Transport.Lane;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Links between nodes while members, keys, addresses and limits change. */
@Timeout(60)
@Tag("slow")
class ChangingPeersTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void linksSurviveAHandoverAndARemovedNodeStaysUntilItHasSettled(boolean tls) throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(tls, "raft", 2)) {
            Member two = cluster.node(2).start(cluster.at(0));
            Member one = cluster.node(1).start(cluster.at(0));
            one.reports.await("connected 2");
            two.reports.await("connected 1");
            ClusterMember learner = cluster.machine(3).asVoter(false);
            EpochHistory next = cluster.change(c -> c.withMember(learner).withoutMember(2));
            Member three = cluster.node(3).start(next);
            one.follow(next);
            assertThat(one.reports.next().what()).isEqualTo("connected 3");
            two.follow(next);
            two.reports.await("connected 3");
            two.transport.send(1, Lane.CONTROL, TestCluster.peerFrame("still here"));
            assertThat(one.reports.next()).isEqualTo(new Report("CONTROL from 2", "still here"));

            one.settled(1);
            three.settled(1);
            assertThat(one.reports.next()).isEqualTo(new Report("disconnected 2", false));
            TestCluster.await(() -> two.transport
                    .refusal(3)
                    .filter(why -> why.code() != ErrorCode.CONNECTION_LOST)
                    .isPresent());
            assertThat(two.transport.refusal(3).orElseThrow())
                    .hasToString("WRONG_IDENTITY: node 2 was removed from the cluster");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aLinkChangesToTheNewKeyWhenTheRotationHasSettled(int rotating) throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 2)) {
            Member self = cluster.node(rotating).start(cluster.at(0));
            Member other = cluster.node(3 - rotating).start(cluster.at(0));
            other.reports.await("connected " + rotating);
            self.reports.await("connected " + (3 - rotating));
            EpochHistory next = cluster.rotate(rotating);
            self.follow(next);
            other.follow(next);
            self.transport.send(3 - rotating, Lane.BULK, TestCluster.peerFrame("old key"));
            assertThat(other.reports.next()).isEqualTo(new Report("BULK from " + rotating, "old key"));
            other.settled(1);
            assertThat(other.reports.next()).isEqualTo(new Report("disconnected " + rotating, false));
            assertThat(other.reports.next().what()).isEqualTo("connected " + rotating);
            assertThat(self.reports.next())
                    .as("the peer has not died")
                    .isEqualTo(new Report("disconnected " + (3 - rotating), false));
        }
    }

    @Test
    void aKeyThatWasRotatedAwayIsRefused() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 2)) {
            EpochHistory next = cluster.rotate(1);
            Member two = cluster.node(2).start(next).settled(1);
            cluster.machine(1, cluster.first.keys.get(1));
            Member thief = cluster.node(1).start(next);
            TestCluster.await(() -> thief.transport.refusal(2).isPresent());
            assertThat(thief.transport.refusal(2).orElseThrow().code()).isEqualTo(ErrorCode.WRONG_IDENTITY);
            assertThat(two.reports.quiet()).isTrue();
        }
    }

    @Test
    void aMemberThatWasDownWhileAllOthersWereReplacedLearnsOfIt() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 2)) {
            cluster.node(2).transport.close();
            ClusterMember successor = cluster.machine(3);
            cluster.change(c -> c.withMember(successor).withoutMember(2));
            cluster.node(3).start(cluster.newest()).settled(1);
            cluster.node(1).start(cluster.at(0)).reports.await("connected 3");
            assertThat(cluster.node(1).epoch()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aMemberThatWasDownWhileTheOthersRotatedTheirKeysLearnsALongHistory(int down) throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 2)) {
            cluster.rotate(3 - down);
            while (cluster.newest().after(0).configuration() != null) {
                cluster.change(same -> same);
            }
            cluster.node(3 - down)
                    .start(cluster.newest())
                    .settled(cluster.newest().epoch());
            cluster.node(down).start(cluster.at(0)).reports.await("connected " + (3 - down));
            assertThat(cluster.node(down).epoch()).isEqualTo(cluster.newest().epoch());
        }
    }

    @Test
    void aRemovedNodeLearnsOfItFromTheMembersThatItKnows() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 2)) {
            // At an address that no epoch names, so only its own visit can help it.
            cluster.node(2).transport.close();
            cluster.machine(2, cluster.first.keys.get(2));
            Member removed = cluster.node(2);
            cluster.node(1).start(cluster.change(c -> c.withoutMember(2))).settled(1);
            removed.transport.locate(1, cluster.node(1).transport.peerAddress());
            removed.start(cluster.at(0));
            TestCluster.await(() -> removed.epoch() == 1);
            assertThat(removed.reports.quiet()).isTrue();
        }
    }

    @Test
    void aRemovedNodeLearnsOfItAlthoughAllThatItKnowsAreGone() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 2)) {
            cluster.node(1).transport.close();
            ClusterMember successor = cluster.machine(3);
            cluster.change(c -> c.withMember(successor).withoutMember(2));
            cluster.node(3).start(cluster.change(c -> c.withoutMember(1))).settled(2);
            Member removed = cluster.node(2).start(cluster.at(0));
            TestCluster.await(() -> removed.epoch() == 2);
            assertThat(removed.reports.quiet()).isTrue();
        }
    }

    @Test
    void certificatesAreOfferedAgainUntilTheNodeFollowsThem() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 2)) {
            cluster.node(2).start(cluster.rotate(2)).settled(1);
            AtomicInteger offers = new AtomicInteger();
            Member one = cluster.node(1);
            one.follow(cluster.at(0));
            one.transport.onEpochs(update -> {
                if (offers.incrementAndGet() == 2) {
                    one.follow(cluster.at(1));
                }
            });
            one.transport.start(one.reports, one.reports);
            assertThat(one.reports.next().what()).isEqualTo("connected 2");
        }
    }

    @Test
    void aMovedNodeIsDialledAtItsNewAddressUnlessALocalOneIsSet() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 2)) {
            Member one = cluster.node(1).start(cluster.change(same -> same));
            cluster.node(2).transport.close();
            ClusterMember moved = cluster.machine(2, cluster.first.keys.get(2));
            one.follow(cluster.change(c -> c.withMember(moved)));
            cluster.node(2).start(cluster.newest());
            one.reports.await("connected 2");

            cluster.node(2).transport.close();
            one.reports.await("disconnected 2");
            cluster.machine(2, cluster.first.keys.get(2));
            one.transport.locate(2, cluster.node(2).transport.peerAddress());
            one.follow(cluster.change(same -> same));
            cluster.node(2).start(cluster.newest());
            assertThat(one.reports.next().what()).isEqualTo("connected 2");
        }
    }

    @Test
    void aNodeMovesItsPortsWithoutLosingALinkOrStaysIfOneIsTaken() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 3)) {
            NettyTransport three = cluster.node(3).start(cluster.at(0)).transport;
            Member one = cluster.node(1).start(cluster.at(0));
            one.reports.await("connected 3");
            InetSocketAddress peers = three.peerAddress();
            InetSocketAddress clients = three.clientAddress();
            assertThatThrownBy(() -> three.listen(TestCluster.loopback(0), one.transport.clientAddress()))
                    .isInstanceOf(UncheckedIOException.class);
            assertThat(three.peerAddress()).isEqualTo(peers);

            three.listen(TestCluster.loopback(0), clients);
            assertThat(three.peerAddress()).isNotEqualTo(peers);
            assertThat(three.clientAddress()).isEqualTo(clients);
            cluster.node(2).transport.locate(3, three.peerAddress());
            cluster.node(2).start(cluster.at(0)).reports.await("connected 3");
            assertThat(one.reports.next().what()).isEqualTo("connected 2");
        }
    }

    @Test
    void theAddressOfTheOwnFileStaysValidAfterAChange() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 2)) {
            ClusterMember unreachable = cluster.machine(9);
            cluster.node(9).transport.close();
            EpochHistory next = cluster.change(c -> c.withMember(c.roster()
                    .member(2)
                    .orElseThrow()
                    .at(unreachable.host(), unreachable.peerPort(), unreachable.clientPort())));
            cluster.node(2).start(next);
            assertThat(cluster.node(1).start(next).reports.next().what()).isEqualTo("connected 2");
        }
    }

    @Test
    void longerFramesPassAtOnceAndShorterOnesAreDemandedAfterTheEpochHasSettled() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(false, "raft", 2)) {
            Member two = cluster.node(2).start(cluster.at(0));
            Member one = cluster.node(1).start(cluster.at(0));
            one.reports.await("connected 2");
            two.reports.await("connected 1");
            Limits longer = Limits.DEFAULTS.with(Map.of("peerFrameBytes", 6 << 20));
            one.transport.follow(cluster.change(same -> same), longer);
            two.transport.follow(cluster.newest(), longer);
            two.transport.follow(cluster.change(same -> same), Limits.DEFAULTS);
            String text = Bytes.wrap(new byte[5 << 20]).toUtf8();
            one.transport.send(2, Lane.BULK, TestCluster.peerFrame(text));
            assertThat(two.reports.next().what()).isEqualTo("BULK from 1");
            two.settled(2);
            one.transport.send(2, Lane.CONTROL, TestCluster.peerFrame(text));
            assertThat(two.reports.next().what()).isEqualTo("disconnected 1");
        }
    }
}
