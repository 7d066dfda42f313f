package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.simulation.internal.clients.EmbeddedMember;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A program reads through its own Raft follower. The leader is a round trip away from both. */
class EmbeddedReadsTest {
    private CrowdedCluster cluster;
    private int leader;
    private CrowdedCluster.Member own;
    private Group program;
    /** In milliseconds. A read through the leader takes two, and one at the follower takes one. */
    private long roundTrip;

    private void start(int group, long roundTripMillis) {
        roundTrip = roundTripMillis;
        cluster = new CrowdedCluster("raft", group + 1, Map.of());
        cluster.millisUntilReady();
        cluster.pass(1_000);
        leader = cluster.member(1).host.status(group).leader();
        own = cluster.member(leader % 3 + 1);
        List<Integer> machines = List.of(1, 2, 3, cluster.clientMachine());
        machines.forEach(from -> machines.forEach(to -> delay(from, to, roundTrip / 2)));
        delay(own.number, cluster.clientMachine(), 0);
        delay(cluster.clientMachine(), own.number, 0);
        program =
                new EmbeddedMember(own.host, own.number, group).through(cluster.client(group), Duration.ofSeconds(30));
        reads(60);
        assertThatTheFollowerAnswers();
    }

    private void delay(int from, int to, long millis) {
        cluster.world.network.link(from, to).faults().delayNanos = millis * MILLI;
    }

    /** Completes with its duration in milliseconds. */
    private CompletableFuture<Long> read() {
        long began = cluster.now();
        return program.query(Bytes.EMPTY).thenApply(outcome -> {
            assertThat(outcome).isInstanceOf(Outcome.Reply.class);
            return (cluster.now() - began) / MILLI;
        });
    }

    private List<Long> reads(int count) {
        List<Long> millis = new ArrayList<>();
        while (millis.size() < count) {
            CompletableFuture<Long> read = read();
            while (!read.isDone()) {
                cluster.pass(1);
            }
            millis.add(read.join());
        }
        return millis;
    }

    private void assertThatTheFollowerAnswers() {
        assertThat(reads(20)).allMatch(millis -> millis < 1.5 * roundTrip);
    }

    private void assertAsQuickAsTheLeader(int count) {
        assertThat(reads(count)).allMatch(millis -> millis < 2.25 * roundTrip);
    }

    @Test
    void aFollowerThatIsCutOffDelaysOneReadAndAnswersAgainAfterwards() {
        start(0, 20);
        cluster.world.network.link(leader, own.number).faults().cut = true;
        // The program waits for the follower, and then the round of the leader may wait for it too.
        assertThat(reads(1).get(0)).isLessThan(7 * roundTrip);
        assertAsQuickAsTheLeader(50);
        cluster.world.network.link(leader, own.number).faults().cut = false;
        cluster.millisUntilReady();
        assertAsQuickAsTheLeader(50);
        assertThatTheFollowerAnswers();
    }

    @Test
    void aFollowerWhoseDiskHangsDelaysNoRead() {
        start(0, 20);
        own.disk.faults().stallUntil(cluster.now() + 10_000 * MILLI);
        cluster.await(program.submit(Bytes.EMPTY));
        assertAsQuickAsTheLeader(20);
    }

    @Test
    void aFollowerAnswersWhileItSyncsAndLosesNoReadWhenThatSyncHangs() {
        start(0, 20);
        keepWriting();
        List<Long> underWrites = reads(40);
        assertThat(underWrites).allMatch(millis -> millis < 1.75 * roundTrip);

        own.disk.faults().stallUntil(cluster.now() + 10_000 * MILLI);

        assertThat(reads(5)).allMatch(millis -> millis < 5 * roundTrip);
        assertAsQuickAsTheLeader(20);
    }

    private void keepWriting() {
        CompletableFuture<?> unused = program.submit(Bytes.EMPTY);
        cluster.world.time.after(4 * MILLI, null, Activity.WORKLOAD, this::keepWriting);
    }

    @Test
    void aFollowerThatIsSlowerThanTheLeaderLosesTheReadsEvenIfNoneIsLate() {
        start(0, 20);
        delay(own.number, cluster.clientMachine(), roundTrip + 9);
        reads(60);
        assertAsQuickAsTheLeader(40);
    }

    @Test
    void readsContinueWhenTheLeaderDies() {
        start(0, 20);
        cluster.member(leader).crash();
        assertThat(reads(20)).allMatch(millis -> millis < 1_500);
    }

    @Test
    void overlappingReadsOfADistantFollowerTakeOneRoundTrip() {
        start(0, 200);
        List<CompletableFuture<Long>> all = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            all.add(read());
            cluster.pass(1);
        }
        assertThat(all.stream().map(cluster::await)).allMatch(millis -> millis < 1.1 * roundTrip);
    }

    @Test
    void readsOfAFollowerInAnotherZoneDoNotWaitForEachOther() {
        start(0, 20);
        delay(own.number, leader, 2);
        delay(leader, own.number, 2);
        assertThat(slowdownAtTheFollower(cluster.client(0))).isLessThan(1.1);
    }

    @Test
    void readsOverlapAtOnceWhenADistantLeaderReplacesANearOne() {
        start(0, 20);
        ClientCore client = cluster.client(0);
        delay(own.number, leader, 0);
        delay(leader, own.number, 0);
        reads(5);

        int distant = own.number % 3 + 1;
        assertThat(cluster.transfer(leader, 0, distant)).isEqualTo(distant);

        assertThat(slowdownAtTheFollower(client)).isLessThan(1.1);
    }

    @Test
    void readsStillOverlapWhenTheWayToTheLeaderBecomesLonger() {
        start(0, 20);
        delay(own.number, leader, 50);
        assertThat(slowdownAtTheFollower(cluster.client(0))).isLessThan(1.15);
    }

    private double slowdownAtTheFollower(ClientCore client) {
        return new SpacedCalls(cluster.world, () -> client.query(Bytes.EMPTY, own.number, CrowdedCluster.LONG))
                .slowdown(MILLI / 5);
    }

    @Test
    void aSleepingFollowerAnswersAtOnceAndKeepsItsLeader() {
        start(1, 20);
        long term = own.term(1);
        cluster.pass(3_000);
        assertThat(cluster.groupsAwake()).as("only main").isOne();
        for (int i = 0; i < 5; i++) {
            assertThatTheFollowerAnswers();
        }
        assertThat(own.term(1)).isEqualTo(term);
    }
}
