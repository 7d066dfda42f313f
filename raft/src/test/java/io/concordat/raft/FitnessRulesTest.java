package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.protocol.Message;
import io.concordat.raft.RaftMessage.Heartbeat;
import io.concordat.raft.RaftMessage.HeartbeatReply;
import io.concordat.raft.RaftMessage.RaftCodec;
import io.concordat.transport.Transport.Lane;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Health is the progress of the work, and not an answered heartbeat. Node 1 leads at first. */
class FitnessRulesTest {
    private TestCluster cluster;
    private SlowDisks disks;
    private Predicate<TestCluster.InFlight> lost = flying -> false;

    @Test
    void aFollowerThatGetsNoEntriesKnowsHowFarTheGroupIsAndCommitsNothing() {
        start(3, 1);
        long before = cluster.at(3).commit();
        loseEntries(flying -> flying.to() == 3);
        write(2);

        assertThat(cluster.at(3).protocol().catchUpIndex()).isGreaterThan(before + 10);
        assertThat(cluster.at(3).commit()).isEqualTo(before);
        assertThat(cluster.at(1).term()).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void aLeaderWhoseEntriesReachNoMajorityMakesWayAndIsNotElectedAgain(int size) {
        for (int seed = 1; seed <= 10; seed++) {
            start(size, seed);
            loseEntries(flying -> flying.from() == 1);
            long before = cluster.at(1).commit();
            write(4);

            TestReplica leader = cluster.leader().orElseThrow();
            assertThat(leader.node).isNotEqualTo(1);
            assertThat(leader.term()).isEqualTo(2);
            assertThat(leader.commit()).isGreaterThan(before + 1);
        }
    }

    @Test
    void aLeaderStaysIfTheOthersAreNoMajorityWithoutIt() {
        start(3, 1);
        cluster.at(2).crash();
        loseEntries(flying -> flying.from() == 1);
        write(10);

        assertLeadsFirstTerm();
    }

    @Test
    void aLeaderStaysWhileTheDisksOfAllFollowersHang() {
        start(3, 1);
        disks.set(2, 60_000);
        disks.set(3, 60_000);
        write(10);

        assertLeadsFirstTerm();
    }

    @Test
    void aMemberOnProbationLeadsIfNoOtherCan() {
        start(3, 1);
        loseEntries(flying -> flying.from() == 1);
        for (int tick = 0; tick < 300 && cluster.at(1).leads(); tick++) {
            step(true);
        }
        assertThat(cluster.leader()).isEmpty();
        cluster.at(2).crash();
        lost = flying -> false;
        write(3);

        assertThat(cluster.at(1).leads()).isTrue();
    }

    @Test
    void aGroupWhoseEntriesAllTakeTenSecondsSettlesOnOneLeader() {
        cluster = TestCluster.led(3, 1);
        SlowLinks links = new SlowLinks(cluster, 2, 1 << 20);
        links.delayEntries(10_000);
        cluster.propose(1);
        links.run(9_000);
        TestReplica leader = cluster.leader().orElseThrow();
        long term = leader.term();

        cluster.propose(leader.node);
        links.run(1_100);
        assertThat(leader.term()).isEqualTo(term);
        assertThat(leader.commit()).isEqualTo(leader.last());
    }

    @Test
    void aLeaderWithASlowDiskHandsOverAndIsNoSuccessorUntilItsDiskIsFastAgain() {
        start(3, 1);
        disks.set(1, 100);
        write(8);
        TestReplica leader = cluster.leader().orElseThrow();
        assertThat(leader.node).isNotEqualTo(1);

        for (int second = 0; second < 30; second++) {
            write(1);
            assertThat(leader.protocol().fitSuccessors()).doesNotContain(1);
        }
        assertThat(leader.protocol().fitSuccessors()).containsExactly(5 - leader.node);
        disks.set(1, 0);
        write(17);
        assertThat(leader.protocol().fitSuccessors()).contains(1);
        assertThat(leader.term()).isEqualTo(2);
    }

    @Test
    void aLeaderStaysIfItsDiskIsNotMuchSlowerThanThoseOfAQuorum() {
        start(3, 1);
        disks.set(1, 300);
        disks.set(2, 0);
        disks.set(3, 180);
        write(30);

        assertLeadsFirstTerm();
    }

    @Test
    void aShortSpellOfSlowSyncsCostsNoLeadership() {
        start(3, 1);
        for (int spell = 0; spell < 10; spell++) {
            disks.set(1, 300);
            write(1);
            disks.set(1, 0);
            write(1);
        }

        assertLeadsFirstTerm();
    }

    @Test
    void aSuccessorHasKeptUpForAWhile() {
        start(3, 1);
        write(6);
        assertThat(fitSuccessors()).containsExactly(2, 3);

        loseEntries(flying -> flying.to() == 3);
        write(1);
        assertThat(fitSuccessors()).containsExactly(2);
        lost = flying -> false;
        write(4);
        assertThat(fitSuccessors()).containsExactly(2);
        write(2);
        assertThat(fitSuccessors()).containsExactly(2, 3);
    }

    @Test
    void eachProbationIsTwiceAsLongAsTheOneBeforeUnlessThatWasLongAgo() {
        long second = 1_000_000_000;
        Fitness fitness = new Fitness(RaftConfig.of(Settings.NONE, Limits.DEFAULTS));
        fitness.madeWayForLinks(0);
        assertThat(fitness.onProbation(10 * second)).isFalse();
        fitness.madeWayForLinks(20 * second);
        assertThat(fitness.onProbation(39 * second)).isTrue();
        assertThat(fitness.onProbation(40 * second)).isFalse();
        fitness.madeWayForLinks(1_000 * second);
        assertThat(fitness.onProbation(1_010 * second)).isFalse();
    }

    @Test
    void aReleaseWithoutReportsReadsThePlainMessages() throws MalformedException {
        for (HealthReport report : List.of(
                new HealthReport.Behind(new Heartbeat(3, 4, 5, 6), 7),
                new HealthReport.Unfit(new HeartbeatReply(3, 5, true)))) {
            assertThat(TestCluster.overTheWire(report)).isEqualTo(report);
            assertThat(new RaftCodec().decode(input(report))).isEqualTo(report.plain());
        }
        assertThatThrownBy(() -> HealthReport.decode(input(new HealthReport.Behind(new Heartbeat(3, 4, 5, 6), -1))))
                .isInstanceOf(MalformedException.class);
    }

    private static Message.Codec.Input input(Message m) {
        return new Message.Codec.Input(
                Fixtures.CONTEXT, m.kind(), m.term(), m.index(), m.body(), Bytes.EMPTY, Limits.DEFAULTS);
    }

    private void start(int size, int seed) {
        cluster = TestCluster.started(size, seed);
        cluster.elect(1);
        disks = new SlowDisks(cluster, 0);
    }

    private void loseEntries(Predicate<TestCluster.InFlight> where) {
        lost = where.and(flying -> flying.message().lane() == Lane.REPLICATION);
    }

    /** Ten proposals a second. */
    private void write(int seconds) {
        for (int tick = 0; tick < 100 * seconds; tick++) {
            step(tick % 10 == 0);
        }
    }

    private void step(boolean proposes) {
        cluster.tick(1);
        if (proposes) {
            cluster.leader().ifPresent(leader -> cluster.propose(leader.node));
        }
        disks.advance();
        for (cluster.drop(lost); !cluster.network.isEmpty(); cluster.drop(lost)) {
            cluster.deliver(cluster.network.get(0));
        }
    }

    private List<Integer> fitSuccessors() {
        return cluster.at(1).protocol().fitSuccessors();
    }

    private void assertLeadsFirstTerm() {
        assertThat(cluster.at(1).leads()).isTrue();
        assertThat(cluster.at(1).term()).isOne();
    }
}
