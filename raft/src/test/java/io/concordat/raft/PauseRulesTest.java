package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Replicas that did not run for a while: what their timers and cluster time may conclude from it. */
class PauseRulesTest {
    private static final long MILLI = 1_000_000;
    private static final int TICKS_PER_TIMEOUT = 50;

    /** Ticks come late, every time: the process is throttled, or its heap is nearly full. */
    private static void tickLate(TestCluster c, int count) {
        tickLate(c, count, 250);
    }

    private static void tickLate(TestCluster c, int count, long byMillis) {
        for (int i = 0; i < count; i++) {
            c.now += byMillis * MILLI;
            c.tick(1);
            c.settle();
        }
    }

    @Test
    void F21_followersElectALeaderAlthoughTicksAreLate() {
        TestCluster c = TestCluster.led(3, 1);
        c.at(1).crash();
        tickLate(c, 20);
        assertThat(c.leader()).isPresent();
    }

    @Test
    void F21_aLeaderWithoutAQuorumStepsDownAlthoughTicksAreLate() {
        TestCluster c = TestCluster.led(3, 1);
        c.isolate(1);
        // The last quarter of the timeout is counted in ticks of 10 ms.
        tickLate(c, 4);
        assertThat(c.at(1).leads()).isTrue();
        tickLate(c, TICKS_PER_TIMEOUT / 4 + 1);
        assertThat(c.at(1).leads()).isFalse();
    }

    @Test
    void F21_aStalledDiskIsDetectedAlthoughTicksAreLate() {
        TestCluster c = TestCluster.led(3, 1);
        c.at(1).autoSync = false;
        c.propose(1);
        tickLate(c, TICKS_PER_TIMEOUT + 2);
        assertThat(c.at(1).leads()).isFalse();
    }

    /** On cold machines the first entries take seconds, while ticks are only a little late. */
    @Test
    void aBusyLeaderWaitsForItsFollowersAsManyTicksAsOnAFastMachine() {
        TestCluster c = TestCluster.led(3, 1);
        c.isolate(1);
        c.propose(1);
        tickLate(c, TICKS_PER_TIMEOUT - 20, 40);
        assertThat(c.at(1).leads()).isTrue();
        tickLate(c, 22, 40);
        assertThat(c.at(1).leads()).isFalse();
    }

    @Test
    void aLeaderStopsRestingBeforeOneLateTickCouldEndItsTerm() {
        for (long firstMillis = 0; firstMillis < 125; firstMillis++) {
            TestCluster c = TestCluster.led(3, 1);
            c.run(TICKS_PER_TIMEOUT);
            c.isolate(1);
            tickLate(c, 1, firstMillis);
            while (c.at(1).leads() && c.at(1).protocol().idleNanos() > 0) {
                tickLate(c, 1);
            }
            assertThat(c.at(1).leads()).as("first tick %d ms late", firstMillis).isTrue();
        }
    }

    /** Its ticks are on time, because the thread that ticks has little to do. */
    @Test
    void aRestingLeaderIsPatientWhileItsNodeReadsLate() {
        TestCluster c = TestCluster.led(3, 1);
        c.isolate(1);
        c.at(1).protocol().readsLate(200 * MILLI);
        tickLate(c, TICKS_PER_TIMEOUT - 20, 100);
        assertThat(c.at(1).leads()).isTrue();

        c.at(1).protocol().readsLate(0);
        tickLate(c, TICKS_PER_TIMEOUT / 4 + 2, 100);
        assertThat(c.at(1).leads()).isFalse();
    }

    @Test
    void aLeaderThatHasSleptWaitsAWholeTimeoutForAnswersToItsHeartbeats() {
        TestCluster c = TestCluster.led(3, 1);
        c.isolate(1);
        c.now += 400 * MILLI;
        c.at(1).protocol().sleptUntil(c.now);
        c.run(TICKS_PER_TIMEOUT - 1);
        assertThat(c.at(1).leads()).isTrue();
        c.run(2);
        assertThat(c.at(1).leads()).isFalse();
    }

    @Test
    void R93_aLeaderWhoseAnswersWaitBehindLateTicksStays() {
        TestCluster c = TestCluster.led(3, 1);
        for (int i = 0; i < 3; i++) {
            c.now += 400 * MILLI;
            c.tick(1);
        }
        assertThat(c.at(1).leads()).isTrue();
        assertThat(c.network).noneMatch(flying -> flying.message() instanceof RaftMessage.PreVote);
    }

    /** On cold machines a vote takes seconds, while ticks are only a little late. */
    @Test
    void R96_anElectionOnSlowMachinesNeedsOneTerm() {
        TestCluster c = TestCluster.led(3, 1);
        c.at(1).crash();
        c.at(2).autoSync = false;
        c.at(3).autoSync = false;
        while (c.at(2).term() == 1 && c.at(3).term() == 1) {
            c.run(1);
        }
        for (int tick = 0; tick < 45; tick++) {
            c.now += 40 * MILLI;
            c.run(1);
        }
        for (int node = 2; node <= 3; node++) {
            c.at(node).autoSync = true;
            c.at(node).syncAll();
            c.at(node).pump();
        }
        c.run(20);
        assertThat(c.leader())
                .hasValueSatisfying(leader -> assertThat(leader.term()).isEqualTo(2));
    }

    @Test
    void aFollowerWhoseHeartbeatsMayWaitBehindLateTicksSupportsNoCandidate() {
        Bench b = new Bench(3);
        b.tick(1);
        b.receive(2, new RaftMessage.Heartbeat(1, 0, 0, 0));
        b.cluster.now += 2_000 * MILLI;
        b.tick(1);
        b.receive(3, new RaftMessage.PreVote(1, 1, 0, 1));
        assertThat(b.lastSent(RaftMessage.PreVoteReply.class).granted()).isFalse();
        b.tick(TICKS_PER_TIMEOUT - 1);
        b.receive(3, new RaftMessage.PreVote(1, 2, 0, 1));
        assertThat(b.lastSent(RaftMessage.PreVoteReply.class).granted()).isTrue();
    }

    @Test
    void R94_aHeartbeatThatIsDueDoesNotWaitForTheNextTick() {
        Bench b = Bench.leader(3);
        b.silence();
        b.cluster.now += 100 * MILLI;
        b.answer(2, 0);
        assertThat(b.sent(RaftMessage.Heartbeat.class)).hasSize(2);
    }

    @Test
    void aPauseOfAllMembersDeposesNoLeader() {
        TestCluster c = TestCluster.led(3, 1);
        c.now += 60_000 * MILLI;
        c.run(100);
        assertThat(c.at(1).leads()).isTrue();
        assertThat(c.at(1).term()).isEqualTo(1);
    }

    @Test
    void F30_clusterTimeStopsWhileAllMembersArePaused() {
        TestCluster c = TestCluster.led(3, 1);
        long before = c.at(1).protocol().proposableTime(c.now);
        c.now += 60_000 * MILLI;
        c.tick(1);
        long after = c.at(1).protocol().proposableTime(c.now);
        assertThat(after - before).isBetween(0L, 300 * MILLI);
    }

    @Test
    void F31_clusterTimeStopsWhileNothingCommits() {
        TestCluster c = TestCluster.led(3, 1);
        c.at(2).autoSync = false;
        c.at(3).autoSync = false;
        c.propose(1);
        long before = c.at(1).protocol().proposableTime(c.now);
        c.run(3_000);
        assertThat(c.at(1).leads()).isTrue();
        long during = c.at(1).protocol().proposableTime(c.now);
        assertThat(during - before).isBetween(0L, 600 * MILLI);
        c.at(2).autoSync = true;
        c.at(2).syncAll();
        c.at(2).pump();
        c.run(300);
        long after = c.at(1).protocol().proposableTime(c.now);
        assertThat(after - during).isBetween(2_900 * MILLI, 3_100 * MILLI);
    }
}
