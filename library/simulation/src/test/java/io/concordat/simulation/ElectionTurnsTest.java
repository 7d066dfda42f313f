package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.change.Administration;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.engine.internal.host.ReplicaHost;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** More groups than a node has turns. */
@Tag("slow")
class ElectionTurnsTest {
    private static final int SOME = 110;
    /** So many that one is left that has a turn on no member. */
    private static final int MANY = 160;
    /** For counts of the groups that are awake: each move of a leader wakes one for a moment. */
    private static final Map<String, String> NO_MOVES = Map.of("leader.move-after", "0s");

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void theOtherMembersStayReadyWhenOneThatLeadsNothingRestarts(String protocol) {
        CrowdedCluster cluster = new CrowdedCluster(protocol, SOME, NO_MOVES);
        cluster.millisUntilReady();
        cluster.member(3).crash();
        cluster.pass(2_000);
        cluster.millisUntilReady();
        cluster.pass(6_000);

        cluster.member(3).start();

        assertThat(cluster.mostNotReady(6, 1, 2)).as("groups with a condition").isZero();
    }

    @Test
    void aRaftFollowerThatHangsKeepsOnlySomeGroupsAwakeAndThenCatchesUpInAll() {
        CrowdedCluster cluster = new CrowdedCluster("raft", SOME, NO_MOVES);
        cluster.millisUntilReady();
        cluster.member(3).crash();
        IntStream.range(0, SOME)
                .mapToObj(group -> cluster.submit(group, ""))
                .toList()
                .forEach(cluster::await);
        cluster.pass(4_000);
        cluster.member(3).start();
        while (!cluster.world.network.connected(1, 3) || !cluster.world.network.connected(2, 3)) {
            cluster.pass(1);
        }
        cluster.pass(1);
        cluster.member(3).process.end();
        cluster.pass(2_000);

        int turnsOfANode = 16;
        assertThat(cluster.groupsAwake()).isBetween(turnsOfANode, 2 * turnsOfANode + 1);

        cluster.member(3).crash();
        cluster.member(3).start();

        assertThat(cluster.millisUntilReady()).isLessThan(5_000);
        cluster.pass(3_000);
        assertThat(cluster.groupsAwake()).as("only main").isOne();
    }

    @Test
    void manySleepingGroupsOutlastAShortSilenceOfAMemberButNotALongOne() {
        CrowdedCluster cluster = new CrowdedCluster("raft", MANY, NO_MOVES);
        cluster.millisUntilReady();
        cluster.pass(8_000);

        cluster.silence(3);

        cluster.pass(200);
        assertThat(cluster.groupsAwake()).as("only main").isOne();
        cluster.pass(200);
        assertThat(cluster.groupsAwake()).isGreaterThan(MANY / 8);
    }

    @Test
    void aRequestReplacesASilentLeaderWhileTheOtherGroupsSleepOn() {
        CrowdedCluster cluster = new CrowdedCluster("raft", MANY, Map.of("raft.election-timeout", "200ms"));
        cluster.millisUntilReady();
        cluster.pass(8_000);
        ReplicaHost observer = cluster.member(1).host;
        List<Integer> led = IntStream.range(1, MANY)
                .filter(group -> observer.status(group).leader() == 3)
                .boxed()
                .toList();
        cluster.silence(3);
        cluster.pass(400);

        CompletableFuture<Outcome> unused = cluster.submit(led.get(0), "");
        cluster.pass(250);

        assertThat(observer.status(led.get(0)).leader()).isNotEqualTo(3);
        assertThat(observer.status(led.get(1)).leader()).isEqualTo(3);
    }

    @Test
    void aPrimaryThatWaitsForItsTurnOrdersAForwardedRequest() {
        CrowdedCluster cluster = new CrowdedCluster("pbft", MANY, Map.of());
        int group = cluster.waitingGroup();
        cluster.world.network.link(cluster.clientMachine(), 1).faults().cut = true;

        assertThat(cluster.await(cluster.submit(group, ""))).isInstanceOf(Outcome.Reply.class);

        assertThat(cluster.member(2).term(group)).as("view").isZero();
    }

    @Test
    void aPrimaryThatNeedsNoTurnOrdersAForwardedRequest() {
        CrowdedCluster cluster = new CrowdedCluster("pbft", 10, Map.of("pbft.rotation-interval", "off"));
        cluster.pass(5_000);
        cluster.world.network.link(cluster.clientMachine(), 1).faults().cut = true;

        assertThat(cluster.await(cluster.submit(9, ""))).isInstanceOf(Outcome.Reply.class);

        assertThat(cluster.member(2).term(9)).as("view").isZero();
    }

    @Test
    void anIdlePrimaryOrdersAForwardedRequestBeforeItsNextTick() {
        CrowdedCluster cluster =
                new CrowdedCluster("pbft", 2, Map.of("pbft.request-timeout", "500ms", "pbft.rotation-interval", "off"));
        cluster.millisUntilReady();
        ClientSession session = cluster.await(cluster.client(1).openSession(Duration.ofHours(1), CrowdedCluster.LONG));
        for (int warm = 0; warm < 40; warm++) {
            cluster.await(session.submit(Bytes.EMPTY, CrowdedCluster.LONG));
        }
        cluster.world.network.link(cluster.clientMachine(), 1).faults().cut = true;

        for (int round = 0; round < 10; round++) {
            // Each round begins 50 ms later in the period of an idle group.
            cluster.pass(5_000 - Math.floorMod(cluster.now() / ScriptedChanges.MILLI, 500) + 50 * round);
            cluster.await(session.submit(Bytes.EMPTY, CrowdedCluster.LONG));
        }

        assertThat(cluster.members.stream().map(each -> each.term(1))).containsOnly(0L);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, MANY})
    void aSnapshotAtABackupDoesNotWaitForTheTurnOfThePrimary(int groups) {
        CrowdedCluster cluster = new CrowdedCluster("pbft", groups, Map.of());
        int group = cluster.waitingGroup();

        CompletableFuture<Long> saved =
                Administration.through(cluster.client(group)).saveSnapshot(2, CrowdedCluster.LONG);

        assertThat(cluster.millisUntil("it is saved", saved::isDone)).isLessThan(3_000);
        assertThat(saved).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(ints = 300)
    void aTimerNeedsNoTurnHoweverLongItsCommandTook(int commandMillis) {
        CrowdedCluster cluster = new CrowdedCluster("pbft", MANY, Map.of());
        int group = cluster.waitingGroup();
        cluster.slowMachine(group, commandMillis);
        ClientSession session =
                cluster.await(cluster.client(group).openSession(Duration.ofSeconds(60), CrowdedCluster.LONG));

        cluster.await(session.submit(Bytes.utf8("2000"), CrowdedCluster.LONG));

        assertThat(cluster.millisUntil("the timer runs", () -> cluster.expiredAt[group] > 0))
                .isLessThan(3_000);
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(ints = 0)
    void aTimerOfAQuickCommandNeedsNoTurn(int commandMillis) {
        aTimerNeedsNoTurnHoweverLongItsCommandTook(commandMillis);
    }

    @ParameterizedTest
    @ValueSource(ints = 300)
    void aTimerNeedsNoTurnHoweverLongItsReplayTook(int replayMillis) {
        CrowdedCluster cluster = new CrowdedCluster("pbft", MANY, Map.of());
        List<Integer> groups = IntStream.range(MANY - 16, MANY).boxed().toList();
        cluster.pass(500);
        groups.stream().map(group -> cluster.submit(group, "3000")).toList().forEach(cluster::await);
        cluster.pass(300);
        cluster.members.forEach(CrowdedCluster.Member::crash);
        cluster.pass(100);
        groups.forEach(group -> cluster.slowMachine(group, replayMillis));

        cluster.members.forEach(CrowdedCluster.Member::start);

        assertThat(cluster.millisUntil(
                        "the timers run", () -> groups.stream().allMatch(group -> cluster.expiredAt[group] > 0)))
                .isLessThan(7_000);
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(ints = 0)
    void aTimerThatWasReplayedQuicklyNeedsNoTurn(int replayMillis) {
        aTimerNeedsNoTurnHoweverLongItsReplayTook(replayMillis);
    }

    @Test
    void aTimerRunsAfterARestartWhenNoEntryFollowsTheSnapshot() {
        CrowdedCluster cluster =
                new CrowdedCluster("pbft", 2, Map.of("pbft.checkpoint-interval", "8", "snapshot.every-commands", "1"));
        cluster.millisUntilReady();
        cluster.await(cluster.submit(1, "10000"));
        while (cluster.member(1).host.metrics(1).getAppliedIndex() % 8 != 0) {
            cluster.await(cluster.submit(1, ""));
        }
        cluster.pass(1_000);
        var last = cluster.member(1).host.metrics(1);
        assertThat(last.getSnapshotIndex()).isEqualTo(last.getAppliedIndex());
        cluster.members.forEach(CrowdedCluster.Member::crash);
        cluster.pass(100);
        assertThat(cluster.expiredAt[1]).isZero();

        cluster.members.forEach(CrowdedCluster.Member::start);

        assertThat(cluster.millisUntil("the timer runs", () -> cluster.expiredAt[1] > 0))
                .isLessThan(15_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void raftGroupsFindLeadersSoonWithAndWithoutLeases(boolean lease) {
        CrowdedCluster cluster =
                new CrowdedCluster("raft", SOME, Map.of("raft.lease", "" + lease, "raft.max-clock-drift", "50000"));

        assertThat(cluster.millisUntilReady()).isLessThan(15_000);
    }

    @Test
    void aRaftGroupThatAClientAsksForNeedsNoTurn() {
        CrowdedCluster cluster = new CrowdedCluster("raft", MANY, Map.of());
        int group = cluster.waitingGroup();

        assertThat(cluster.millisUntil("it answers", cluster.submit(group, "")::isDone))
                .isLessThan(3_000);
    }

    @Test
    void raftGroupsReplaceASilentLeaderWhenOnlyOneFollowerCanWin() {
        CrowdedCluster cluster = new CrowdedCluster("raft", SOME, Map.of());
        cluster.millisUntilReady();
        cluster.member(3).crash();
        cluster.pass(2_000);
        cluster.millisUntilReady();
        cluster.member(1).process.end();
        cluster.world.network.powerLost(1);

        cluster.member(3).start();
        cluster.pass(2_000);

        assertThat(cluster.millisUntilReady()).isLessThan(20_000);
        assertThat(IntStream.range(0, SOME)
                        .map(group -> cluster.member(3).host.status(group).leader()))
                .doesNotContain(0, 1);
    }
}
