package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolStart.Recovery;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A timeout that is too short for the network or the disks delays a group, and does not stop it. */
class ElectionTimeoutTest {
    private static final long MILLI = 1_000_000;
    private static final Map<String, String> SHORT =
            Map.of("raft.election-timeout", "50ms", "raft.heartbeat-interval", "20ms");

    @ParameterizedTest
    @CsvSource({"3, 120, 0", "3, 1000, 0", "3, 0, 400", "3, 300, 300", "5, 200, 150", "2, 200, 600", "1, 0, 700"})
    void aSlowGroupElectsALeaderAndKeepsItThroughIdleTimes(int size, long roundTripMillis, long syncMillis) {
        TestCluster c = started(size, 1, SHORT);
        SlowLinks links = new SlowLinks(c, roundTripMillis, 1L << 30);
        SlowDisks disks = new SlowDisks(c, syncMillis);
        run(links, disks, 2_000);
        TestReplica leader = c.leader().orElseThrow();
        long term = leader.term();

        run(links, disks, 2_000);
        c.propose(leader.node);
        run(links, disks, 300);

        assertThat(leader.leads()).isTrue();
        assertThat(leader.term()).isEqualTo(term);
        assertThat(leader.commit()).isEqualTo(leader.last());
    }

    @Test
    void aLeaderWhoseDiskBecomesSlowCommitsAgain() {
        TestCluster c = started(3, 1, SHORT);
        c.run(100);
        SlowLinks links = new SlowLinks(c, 0, 1L << 30);
        SlowDisks disks = new SlowDisks(c, 500);
        c.propose(c.leader().orElseThrow().node);
        run(links, disks, 2_000);

        TestReplica leader = c.leader().orElseThrow();
        long before = leader.commit();
        c.propose(leader.node);
        run(links, disks, 200);

        assertThat(leader.commit()).isEqualTo(before + 1);
    }

    @Test
    void failoverIsAsFastAsConfiguredOnceTheNetworkIsFastAgain() {
        TestCluster c = started(3, 1, SHORT);
        new SlowLinks(c, 600, 1L << 30).run(600);
        c.run(2_000);

        assertThat(ticksOfFailover(c)).isLessThanOrEqualTo(20);
    }

    @Test
    void aLongPartitionDoesNotSlowTheNextFailover() {
        TestCluster c = TestCluster.led(3, 1);
        c.isolate(1);
        c.isolate(2);
        c.run(3_000);
        c.heal();
        c.run(100);

        assertThat(ticksOfFailover(c)).isLessThanOrEqualTo(100);
    }

    @Test
    void refusalsThatArriveInTimeDoNotLengthenTheTimeout() {
        TestCluster c = TestCluster.led(3, 1);
        SlowLinks links = new SlowLinks(c, 200, 1L << 30);
        c.cut(1, 3);
        links.run(2_000);
        c.heal();
        links.run(100);
        c.isolate(2);
        c.isolate(1);
        links.run(120);

        assertThat(c.at(3).role()).isEqualTo(Role.CANDIDATE);
    }

    @Test
    void aLocalOverrideReplacesTheAgreedTimeout() {
        TestCluster c =
                started(3, 1, Map.of("raft.election-timeout", "60s", "override.raft.election-timeout", "200ms"));
        c.run(100);

        assertThat(ticksOfFailover(c)).isLessThanOrEqualTo(80);
    }

    @Test
    void followersLearnOfACommitSoonAlthoughHeartbeatsAreRare() {
        TestCluster c = started(3, 1, Map.of("raft.election-timeout", "3s", "raft.heartbeat-interval", "1500ms"));
        c.run(600);
        TestReplica leader = c.leader().orElseThrow();

        for (int i = 0; i < 2; i++) {
            c.propose(leader.node);
            c.run(15);
            assertThat(c.replicas.values()).allMatch(replica -> replica.commit() == leader.last());
        }
    }

    @Test
    void aFollowerWithAShorterOverrideStaysBoundByTheAgreedLease() {
        TestCluster c = started(
                3,
                1,
                Map.of("raft.election-timeout", "2s", "raft.lease", "true", "override.raft.election-timeout", "100ms"));
        c.run(300);

        assertThat(ticksOfFailover(c)).isBetween(195, 240);
    }

    @Test
    void aLongerOverrideChangesNeitherTheLeaseNorTheHeartbeats() {
        RaftConfig agreed = RaftConfig.of(Settings.of(Map.of("raft.lease", "true")), Limits.DEFAULTS);
        RaftConfig local = RaftConfig.of(
                Settings.of(Map.of("raft.lease", "true", "override.raft.election-timeout", "10s")), Limits.DEFAULTS);

        assertThat(local.electionNanos()).isEqualTo(10_000 * MILLI);
        assertThat(local.leaseNanos()).isEqualTo(agreed.leaseNanos()).isLessThan(500 * MILLI);
        assertThat(local.heartbeatNanos()).isEqualTo(agreed.heartbeatNanos());
    }

    private static TestCluster started(int size, long seed, Map<String, String> settings) {
        TestCluster c = new TestCluster(size, seed);
        c.settings = Settings.of(settings);
        c.replicas.values().forEach(replica -> replica.start(new Recovery.Intact()));
        return c;
    }

    private static void run(SlowLinks links, SlowDisks disks, int ticks) {
        for (int i = 0; i < ticks; i++) {
            links.run(1);
            disks.advance();
        }
    }

    /** The leader falls silent, and its connections stay open. */
    private static int ticksOfFailover(TestCluster c) {
        TestReplica old = c.leader().orElseThrow();
        c.isolate(old.node);
        int ticks = 0;
        while (ticks < 1_000 && c.leader().orElse(old).node == old.node) {
            c.run(1);
            ticks++;
        }
        return ticks;
    }
}
