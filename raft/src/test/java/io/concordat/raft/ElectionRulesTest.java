package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.raft.RaftMessage.Heartbeat;
import io.concordat.raft.RaftMessage.HeartbeatReply;
import io.concordat.raft.RaftMessage.PreVote;
import io.concordat.raft.RaftMessage.PreVoteReply;
import io.concordat.raft.RaftMessage.RequestVote;
import io.concordat.raft.RaftMessage.VoteReply;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Rules of elections. Each name begins with the planted bug that the test catches. */
class ElectionRulesTest {
    @Test
    void R01_aVoteIsSentOnlyAfterItIsSynced() {
        Bench b = new Bench(3);
        b.replica.autoSync = false;
        b.receive(2, new RequestVote(1, 0, 1));
        assertThat(b.sent(VoteReply.class)).isEmpty();
        b.replica.syncAll();
        assertThat(b.lastSent(VoteReply.class).granted()).isTrue();
        assertThat(b.replica.disk.hardState).isEqualTo(new HardState(1, 2));
    }

    @Test
    void R02_aFailedWriteGrantsNoVoteAndStopsTheReplica() {
        Bench b = new Bench(3);
        b.replica.autoSync = false;
        b.receive(2, new RequestVote(1, 0, 1));
        b.replica.step(new Event.WriteFailed(1, "EIO"));
        assertThat(b.replica.trace.get(b.replica.trace.size() - 1)).isInstanceOf(Effect.Fatal.class);
        b.receive(2, new RequestVote(2, 0, 1));
        b.tick(300);
        assertThat(b.cluster.network).isEmpty();
    }

    @Test
    void R03_aCandidateAsksForVotesOnlyAfterItsOwnIsSynced() {
        Bench b = new Bench(3);
        b.replica.autoSync = false;
        b.becomeCandidate();
        assertThat(b.sent(RequestVote.class)).isEmpty();
        b.replica.syncAll();
        assertThat(b.sent(RequestVote.class)).hasSize(2);
        assertThat(b.replica.disk.hardState).isEqualTo(new HardState(1, 1));
    }

    @Test
    void R03_votesOfOthersDoNotElectBeforeTheOwnVoteIsSynced() {
        Bench b = new Bench(3);
        b.replica.autoSync = false;
        b.becomeLeader();
        assertThat(b.replica.role()).isEqualTo(Role.CANDIDATE);
        b.replica.syncAll();
        b.replica.pump();
        assertThat(b.replica.role()).isEqualTo(Role.LEADER);
    }

    @Test
    void R04_termAndVoteAreWrittenTogether() {
        Bench b = new Bench(3);
        b.replica.autoSync = false;
        b.receive(2, new RequestVote(4, 0, 1));
        assertThat(b.replica.disk.pending).singleElement().satisfies(w -> assertThat(w.hardState())
                .isEqualTo(new HardState(4, 2)));
    }

    @Test
    void R05_aReplicaVotesOncePerTerm() {
        Bench b = new Bench(3);
        b.receive(2, new RequestVote(1, 0, 1));
        b.sent(VoteReply.class);
        b.receive(3, new RequestVote(1, 0, 1));
        assertThat(b.lastSent(VoteReply.class).granted()).isFalse();
        b.receive(2, new RequestVote(1, 0, 1));
        assertThat(b.lastSent(VoteReply.class).granted()).isTrue();
        b.receive(3, new RequestVote(2, 0, 1));
        assertThat(b.lastSent(VoteReply.class).granted()).isTrue();
    }

    @Test
    void R07_upToDateComparesTermBeforeIndex() {
        long[][] table = { // candidate's last term and index against ours (3, 3): granted?
            {2, 2, 0}, {2, 3, 0}, {2, 9, 0}, {3, 2, 0}, {3, 3, 1}, {3, 4, 1}, {4, 1, 1}, {4, 3, 1}, {4, 9, 1}
        };
        for (long[] row : table) {
            Bench b = new Bench(3, new Recovery.Intact(), 4, 2, 3);
            b.receive(2, new RequestVote(5, row[0], row[1]));
            assertThat(b.lastSent(VoteReply.class).granted())
                    .as("last (%d,%d)", row[0], row[1])
                    .isEqualTo(row[2] == 1);
        }
    }

    @Test
    void R09_R10_R11_votesCountOncePerMemberAndOnlyForThisTermAndCandidate() {
        Bench b = new Bench(5);
        b.becomeCandidate();
        long term = b.replica.term();
        b.receive(2, new VoteReply(term - 1, 1, true));
        b.receive(3, new VoteReply(term - 1, 1, true));
        b.receive(2, new VoteReply(term, 1, true));
        b.receive(2, new VoteReply(term, 1, true));
        b.receive(9, new VoteReply(term, 1, true));
        b.receive(3, new VoteReply(term, 3, true));
        b.receive(4, new VoteReply(term, 1, false));
        assertThat(b.replica.role()).isEqualTo(Role.CANDIDATE);
        b.receive(3, new VoteReply(term, 1, true));
        assertThat(b.replica.role()).isEqualTo(Role.LEADER);
    }

    @Test
    void R12_aPreVoteChangesNeitherTermNorVoteNorTimer() {
        Bench asked = new Bench(3);
        Bench left = new Bench(3);
        int writes = asked.replica.trace.size();
        long electedAt = -1;
        for (int i = 0; i < 300 && electedAt < 0; i++) {
            asked.receive(2, new PreVote(7, i, 5, 50));
            assertThat(asked.lastSent(PreVoteReply.class).granted()).isTrue();
            assertThat(asked.replica.protocol().status().role()).isEqualTo(Role.FOLLOWER);
            assertThat(asked.replica.term()).isZero();
            asked.tick(1);
            left.tick(1);
            assertThat(asked.replica.role()).isEqualTo(left.replica.role());
            electedAt = asked.replica.role() == Role.CANDIDATE ? i : -1;
        }
        assertThat(electedAt).isPositive();
        assertThat(asked.replica.trace.subList(writes, asked.replica.trace.size()))
                .noneMatch(Effect.Write.class::isInstance);
    }

    @Test
    void R13_aLatePreVoteMajorityHasNoEffect() {
        Bench b = new Bench(3);
        b.becomeCandidate();
        b.receive(2, new PreVoteReply(0, 1, true));
        b.receive(3, new PreVoteReply(1, 2, true));
        b.receive(2, new VoteReply(1, 1, true));
        assertThat(b.replica.role()).isEqualTo(Role.LEADER);
        b.receive(3, new PreVoteReply(1, 1, true));
        assertThat(b.replica.role()).isEqualTo(Role.LEADER);
        assertThat(b.replica.term()).isEqualTo(1);
    }

    @Test
    void R13_aGrantOfAnEarlierRoundDoesNotCount() {
        Bench b = new Bench(3);
        b.tick(3 * Bench.TIMEOUT_TICKS);
        assertThat(b.replica.role()).isEqualTo(Role.CANDIDATE);
        long round = b.lastSent(PreVote.class).round();
        assertThat(round).isGreaterThan(1);
        b.receive(2, new PreVoteReply(0, round - 1, true));
        assertThat(b.replica.term()).isZero();
        b.receive(2, new PreVoteReply(0, round, true));
        assertThat(b.replica.term()).isEqualTo(1);
    }

    @Test
    void R14_theHigherTermInAPreVoteRefusalIsAdopted() {
        Bench b = new Bench(3);
        b.tick(Bench.TIMEOUT_TICKS);
        b.receive(2, new PreVoteReply(9, b.lastSent(PreVote.class).round(), false));
        assertThat(b.replica.term()).isEqualTo(9);
        assertThat(b.replica.role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void R15_aRefusedVoteDoesNotDelayTheElection() {
        Bench b = new Bench(3, new Recovery.Intact(), 1, 1, 1);
        for (int i = 0; i < 105; i++) {
            b.receive(2, new RequestVote(2 + i, 0, 1));
            b.tick(1);
        }
        assertThat(b.sent(PreVote.class)).isNotEmpty();
    }

    @Test
    void R16_noVoteIsGivenWhileTheLeaderIsAlive() {
        Bench b = new Bench(3);
        b.receive(2, new Heartbeat(1, 0, 0, 0));
        b.receive(3, new RequestVote(5, 9, 9));
        b.receive(3, new PreVote(5, 1, 9, 9));
        assertThat(b.replica.term()).isEqualTo(1);
        assertThat(b.sent(VoteReply.class)).isEmpty();
        assertThat(b.lastSent(PreVoteReply.class).granted()).isFalse();
        b.tick(51);
        b.receive(3, new RequestVote(5, 9, 9));
        assertThat(b.lastSent(VoteReply.class).granted()).isTrue();
    }

    @Test
    void R17_aCandidateOutsideTheConfigurationGetsVotes() {
        Bench b = new Bench(3);
        b.cluster.replicas.put(7, new TestReplica(b.cluster, 7));
        b.receive(7, new PreVote(0, 1, 0, 1));
        assertThat(b.lastSent(PreVoteReply.class).granted()).isTrue();
        b.receive(7, new RequestVote(1, 0, 1));
        assertThat(b.lastSent(VoteReply.class).granted()).isTrue();
    }

    @Test
    void R18_aSecondLeaderOfOneTermIsReported() {
        Bench b = Bench.leader(3);
        var rival = Bench.append(b.replica.term(), Bench.chain(), 2, 1, 0);
        b.receive(2, rival);
        assertThat(b.evidence()).containsExactly("2: leads term 1, which node 1 leads");
        assertThat(b.replica.leads()).isTrue();
    }

    @Test
    void aHeartbeatIsUnsignedAndReplacesNoLeader() {
        Bench b = new Bench(3);
        b.receive(3, new Heartbeat(1, 0, 1, 0));
        var entries = Bench.append(1, Bench.chain(1), 2, 2, 0);
        b.receive(2, entries);
        assertThat(b.replica.protocol().status().leader()).isEqualTo(2);
        b.silence();
        b.receive(3, new Heartbeat(1, 9, 1, 99));
        assertThat(b.cluster.network).isEmpty();
        assertThat(b.replica.protocol().status().leader()).isEqualTo(2);
        b.receive(3, entries);
        assertThat(b.evidence()).containsExactly("3: leads term 1, which node 2 leads");
    }

    @Test
    void R18_aCandidateFollowsTheLeaderOfItsTerm() {
        Bench b = new Bench(3);
        b.becomeCandidate();
        b.receive(2, new Heartbeat(b.replica.term(), 0, 0, 0));
        assertThat(b.replica.role()).isEqualTo(Role.FOLLOWER);
        assertThat(b.replica.protocol().status().leader()).isEqualTo(2);
    }

    @Test
    void R19_electionTimeoutsAreRandom() {
        TreeSet<Long> stood = new TreeSet<>();
        for (int seed = 0; seed < 30; seed++) {
            TestCluster c = TestCluster.started(3, seed);
            long ticks = 0;
            while (c.at(1).role() == Role.FOLLOWER) {
                c.now += TestCluster.TICK;
                c.at(1).step(new Event.Tick());
                ticks++;
            }
            assertThat(ticks).isBetween(50L, 101L);
            stood.add(ticks);
        }
        assertThat(stood).hasSizeGreaterThan(10);
    }

    @Test
    void theWaitForATurnCountsAsSilenceOfALeader() {
        TestCluster c = TestCluster.started(3, 1);
        c.at(1).step(new Event.PeerConnected(2, 1, 1));
        c.now += 100 * TestCluster.TICK;

        for (int tick = 0; tick < 6; tick++) {
            c.at(1).step(new Event.Tick());
            c.now += TestCluster.TICK;
        }

        assertThat(c.at(1).role()).isEqualTo(Role.CANDIDATE);
    }

    @Test
    void R20_aReplicaWithAShortLogOrAStalledDiskStartsNoElection() {
        Bench shortLog = new Bench(3, new Recovery.ShortLog(2, 5), 2, 1);
        shortLog.tick(400);
        assertThat(shortLog.sent(PreVote.class)).isEmpty();
        Bench stalled = new Bench(3);
        stalled.replica.autoSync = false;
        stalled.receive(2, new RequestVote(1, 0, 1));
        stalled.tick(400);
        assertThat(stalled.sent(PreVote.class)).isEmpty();
    }

    @Test
    void R20_R25_aReplicaOutsideTheConfigurationStartsNoElection() {
        TestCluster three = new TestCluster(3, 5);
        TestReplica outside = new TestReplica(three, 4);
        outside.start(new Recovery.Intact());
        for (int i = 0; i < 400; i++) {
            three.now += TestCluster.TICK;
            outside.step(new Event.Tick());
            assertThat(outside.role()).isEqualTo(Role.FOLLOWER);
        }
    }

    @Test
    void R50_aLeaderWithoutQuorumStepsDownWithinTwoTimeouts() {
        Bench b = Bench.leader(5);
        for (int i = 0; i < 10; i++) {
            b.tick(10);
            b.answer(2, 0);
            b.answer(3, 0);
        }
        assertThat(b.replica.role()).isEqualTo(Role.LEADER);
        for (int i = 0; i < 10; i++) {
            b.tick(10);
            b.answer(2, 0);
        }
        assertThat(b.replica.role()).isNotEqualTo(Role.LEADER);
    }

    @Test
    void R50_aLeaderWhoseDiskStallsStepsDown() {
        TestCluster c = TestCluster.led(3, 1);
        c.at(1).autoSync = false;
        c.propose(1);
        c.run(60);
        assertThat(c.at(1).role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void R90_aLeaderStaysWhenAllDisksAreSlow() {
        TestCluster c = TestCluster.led(3, 1);
        List.of(1, 2, 3).forEach(node -> c.at(node).autoSync = false);
        c.propose(1);
        for (int node : List.of(3, 2, 1)) {
            c.run(node == 3 ? 200 : 20);
            c.at(node).syncAll();
            c.at(node).pump();
        }
        c.run(20);
        assertThat(c.at(1).leads()).isTrue();
        assertThat(c.at(1).term()).isEqualTo(1);
    }

    @Test
    void R91_twoMembersThatCampaignAtOnceNeedOneTerm() {
        TestCluster c = TestCluster.led(3, 1);
        c.at(1).crash();
        c.tick(101);
        assertThat(List.of(c.at(2).role(), c.at(3).role())).containsOnly(Role.CANDIDATE);
        c.network.clear();
        c.tick(10);
        c.settle();
        assertThat(c.leader())
                .hasValueSatisfying(leader -> assertThat(leader.term()).isEqualTo(2));
    }

    @Test
    void twoMembersThatCampaignAtOnceNeedOneTermAlthoughTheyRepeatTheirQuestions() {
        TestCluster c = TestCluster.led(3, 1);
        c.at(1).crash();
        c.tick(101);
        c.network.clear();
        c.tick(30);
        c.settle();
        assertThat(c.leader())
                .hasValueSatisfying(leader -> assertThat(leader.term()).isEqualTo(2));
    }

    @Test
    void R92_aPreCandidateThatCannotWinRefusesItsRivalOnlyUntilThatHasAnswered() {
        Bench b = new Bench(5);
        b.tick(101);
        b.receive(2, new RaftMessage.PreVote(0, 1, 0, 1));
        b.receive(2, new RaftMessage.PreVoteReply(0, b.lastSent(PreVote.class).round(), true));
        b.receive(2, new RaftMessage.PreVote(0, 1, 0, 1));
        assertThat(b.sent(RaftMessage.PreVoteReply.class))
                .extracting(RaftMessage.PreVoteReply::granted)
                .containsExactly(false, true);
    }

    @Test
    void aResetConnectionToTheLeaderStartsAnElectionWithinFiftyMilliseconds() {
        Bench b = new Bench(3);
        b.receive(2, new Heartbeat(1, 0, 0, 0));
        b.replica.step(new Event.PeerUnreachable(3, true));
        b.tick(6);
        assertThat(b.sent(PreVote.class)).isEmpty();
        b.replica.step(new Event.PeerUnreachable(2, true));
        b.tick(6);
        assertThat(b.sent(PreVote.class)).hasSize(2);
    }

    @Test
    void afterAResetConnectionToTheLeaderOthersGetPreVotesAtOnce() {
        Bench b = new Bench(3);
        b.receive(2, new Heartbeat(1, 0, 0, 0));
        b.replica.step(new Event.PeerUnreachable(2, true));
        b.receive(3, new PreVote(1, 1, 0, 1));
        assertThat(b.lastSent(PreVoteReply.class).granted()).isTrue();
    }

    @Test
    void aDeposedLeaderGetsTheNewTerm() {
        Bench b = new Bench(3);
        b.receive(2, new Heartbeat(4, 0, 0, 0));
        b.silence();
        b.receive(3, new Heartbeat(3, 0, 0, 0));
        assertThat(b.lastSent(HeartbeatReply.class).term()).isEqualTo(4);
    }
}
