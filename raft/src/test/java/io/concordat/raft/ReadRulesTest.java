package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Settings;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.raft.RaftMessage.Heartbeat;
import io.concordat.raft.RaftMessage.HeartbeatReply;
import io.concordat.raft.RaftMessage.ReadIndex;
import io.concordat.raft.RaftMessage.ReadIndexReply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules of reads. Each name begins with the planted bug that the test catches. */
class ReadRulesTest {
    @Test
    void R51_noReadBeforeAnEntryOfTheOwnTermIsCommitted() {
        Bench b = Bench.leader(3);
        long read = b.cluster.read(1);
        b.answer(2, 0);
        assertThat(b.replica.reads).isEmpty();
        b.acknowledge(2, 2);
        b.answer(2, b.lastRound());
        assertThat(b.replica.reads.get(read)).isEqualTo("index 2");
    }

    @Test
    void R52_onlyAcknowledgementsOfThisRoundByDistinctVotersCount() {
        Bench b = Bench.leader(5);
        b.acknowledge(2, 2);
        b.acknowledge(3, 2);
        long read = b.cluster.read(1);
        long round = b.lastRound();
        b.answer(2, round - 1);
        b.answer(3, round - 1);
        b.receive(4, new HeartbeatReply(0, round));
        b.answer(9, round);
        b.answer(2, round + 7);
        b.answer(3, round);
        b.answer(3, round);
        assertThat(b.replica.reads).isEmpty();
        b.answer(2, round);
        assertThat(b.replica.reads).containsKey(read);
    }

    @Test
    void R52_aReadDuringARoundWaitsForTheNext() {
        Bench b = Bench.leader(3);
        b.acknowledge(2, 2);
        long first = b.cluster.read(1);
        long round = b.lastRound();
        long second = b.cluster.read(1);
        b.answer(2, round);
        assertThat(b.replica.reads).containsOnlyKeys(first);
        b.answer(2, b.lastRound());
        assertThat(b.replica.reads).containsOnlyKeys(first, second);
    }

    @Test
    void R53_theIndexIsTakenWhenTheReadArrives() {
        Bench b = Bench.leader(3);
        b.acknowledge(2, 2);
        b.cluster.propose(1);
        b.acknowledge(2, 3);
        long read = b.cluster.read(1);
        long round = b.lastRound();
        b.cluster.propose(1);
        b.acknowledge(2, 4);
        b.answer(2, round);
        assertThat(b.replica.reads.get(read)).isEqualTo("index 3");
    }

    @Test
    void R55_aGroupOfOneAlsoWaitsForItsOwnTerm() {
        Bench b = new Bench(1, new io.concordat.protocol.ProtocolStart.Recovery.StateLoss("not yet started"), 0);
        b.replica.crash();
        b.replica.autoSync = false;
        b.replica.start(new io.concordat.protocol.ProtocolStart.Recovery.Intact());
        b.tick(1);
        b.replica.syncAll();
        b.replica.pump();
        assertThat(b.replica.leads()).isTrue();
        long read = b.cluster.read(1);
        assertThat(b.replica.reads).isEmpty();
        b.replica.syncAll();
        b.replica.pump();
        assertThat(b.replica.reads.get(read)).isEqualTo("index 2");
    }

    /** Without leases, a majority that has just answered does not replace the round of a read. */
    @Test
    void R56_withoutLeasesEveryReadNeedsANewRound() {
        Bench b = Bench.leader(3);
        b.acknowledge(2, 2);
        b.acknowledge(3, 2);
        b.tick(11);
        long round = b.lastRound();
        b.answer(2, round);
        b.answer(3, round);
        long read = b.cluster.read(1);
        assertThat(b.replica.reads).isEmpty();
        assertThat(b.lastRound()).isGreaterThan(round);
        b.answer(2, round);
        b.answer(3, round);
        assertThat(b.replica.reads).isEmpty();
        b.answer(2, round + 1);
        assertThat(b.replica.reads).containsKey(read);
    }

    @Test
    void R58_pendingReadsFailWhenTheLeaderStepsDown() {
        Bench b = Bench.leader(3);
        long held = b.cluster.read(1);
        b.acknowledge(2, 2);
        long asked = b.cluster.read(1);
        b.receive(2, new HeartbeatReply(5, 0));
        assertThat(b.replica.reads).containsEntry(held, "refused").containsEntry(asked, "refused");
    }

    @Test
    void aPauseInvalidatesEarlierConfirmations() {
        Bench b = Bench.leader(3);
        b.acknowledge(2, 2);
        long read = b.cluster.read(1);
        long round = b.lastRound();
        b.cluster.now += 300_000_000;
        b.answer(2, round);
        assertThat(b.replica.reads).isEmpty();
        long next = b.lastRound();
        assertThat(next).isGreaterThan(round);
        b.answer(2, next);
        assertThat(b.replica.reads).containsKey(read);
    }

    @Test
    void readsAreBounded() {
        Bench b = Bench.leader(3);
        for (int i = 0; i < 10_000; i++) {
            b.replica.step(new Event.ReadRequested(1_000 + i));
        }
        b.replica.step(new Event.ReadRequested(7));
        assertThat(b.replica.reads).containsOnly(java.util.Map.entry(7L, "refused"));
    }

    @Test
    void R79_aReadCommitsNothing() {
        Bench b = Bench.leader(3);
        b.acknowledge(2, 2);
        b.cluster.propose(1);
        long read = b.cluster.read(1);
        b.tick(20);
        assertThat(b.replica.commit()).isEqualTo(2);
        assertThat(b.replica.applied).hasSize(2);
        assertThat(b.replica.reads).doesNotContainKey(read);
    }

    @Test
    void aFollowerAnswersAtTheIndexItsLeaderConfirms() {
        TestCluster c = TestCluster.led(3, 1);
        c.propose(1);
        c.settle();
        long read = c.read(2);
        assertThat(c.at(2).reads).isEmpty();
        c.settle();
        assertThat(c.at(2).reads.get(read)).isEqualTo("index " + c.at(1).commit());
    }

    @Test
    void R52_theLeaderConfirmsAFollowersReadByARoundThatBeganAfterTheQuestion() {
        Bench b = Bench.leader(5);
        b.acknowledge(2, 2);
        b.acknowledge(3, 2);
        b.cluster.read(1);
        long round = b.lastRound();
        b.receive(4, new ReadIndex(1, 99));
        b.answer(2, round);
        b.answer(3, round);
        assertThat(b.sent(ReadIndexReply.class)).isEmpty();
        b.answer(2, round + 1);
        b.answer(3, round + 1);
        assertThat(b.sent(ReadIndexReply.class)).containsExactly(new ReadIndexReply(1, 2, 99, true));
    }

    @Test
    void R51_aFollowersReadTooWaitsForAnEntryOfTheLeadersTerm() {
        Bench b = Bench.leader(3);
        b.receive(2, new ReadIndex(1, 99));
        b.answer(2, 9);
        assertThat(b.sent(ReadIndexReply.class)).isEmpty();
        b.acknowledge(3, 2);
        assertThat(b.sent(ReadIndexReply.class)).containsExactly(new ReadIndexReply(1, 2, 99, true));
    }

    @Test
    void R58_aFollowerAcceptsAReadIndexOnlyFromTheLeaderAndTermItAsked() {
        Bench b = new Bench(3);
        b.receive(2, new Heartbeat(1, 0, 1, 0));
        long read = b.cluster.read(1);
        long nonce = b.lastSent(ReadIndex.class).nonce();
        b.receive(3, new ReadIndexReply(1, 1, nonce, true));
        b.receive(2, new ReadIndexReply(1, 1, nonce + 1, true));
        assertThat(b.replica.reads).isEmpty();
        b.receive(3, new Heartbeat(2, 0, 1, 0));
        b.receive(2, new ReadIndexReply(1, 1, nonce, true));
        assertThat(b.replica.reads).isEmpty();
        b.tick(1);
        assertThat(b.replica.reads).containsEntry(read, "refused");
        b.receive(3, new ReadIndexReply(2, 1, nonce, true));
        assertThat(b.replica.reads).containsEntry(read, "refused");
    }

    @Test
    void R58_aReadIsRefusedWhenItsLeaderIsSilent() {
        Bench b = new Bench(3);
        b.receive(2, new Heartbeat(1, 0, 1, 0));
        long read = b.cluster.read(1);
        b.tick(51);
        assertThat(b.replica.reads).containsEntry(read, "refused");
        long lone = b.cluster.read(1);
        b.tick(100);
        assertThat(b.replica.reads).containsEntry(lone, "refused");
    }

    @Test
    void aQuestionOfAnOldTermConfirmsNothing() {
        Bench b = Bench.leader(3);
        b.acknowledge(2, 2);
        b.receive(2, new ReadIndex(0, 98));
        b.receive(2, new ReadIndex(1, 99));
        assertThat(b.sent(ReadIndexReply.class)).containsExactly(new ReadIndexReply(1, 2, 99, true));
    }

    @Test
    void aQuestionOfALearnerConfirmsNothing() {
        LeaderReads reads = new LeaderReads(10, 0);
        List<Integer> voters = List.of(1, 2, 3);
        assertThat(reads.needsNoRound(new LeaderReads.Question(3, 99), voters, 1))
                .isTrue();
        assertThat(reads.needsNoRound(new LeaderReads.Question(4, 99), voters, 1))
                .isFalse();
    }

    @Test
    void aMemberThatLostItsDiskDoesNotConfirmADeposedLeader() {
        TestCluster c = TestCluster.led(3, 1);
        c.isolate(1);
        assertThat(c.campaign(c.at(2))).isTrue();
        c.propose(2);
        c.settle();
        c.at(3).disk.hardState = new HardState(1, 1);
        c.at(3).disk.log.tailMap(3L).clear();
        c.heal();
        c.isolate(2);
        c.restart(3, new Recovery.StateLoss("an old copy of the disk"));
        c.settle();
        assertThat(c.at(3).protocol().status().leader()).isEqualTo(1);

        long read = c.read(3);
        c.settle();
        assertThat(c.at(3).reads).containsEntry(read, "refused");
    }

    @Test
    void aMemberThatLearnsOfItsLossDropsItsOpenQuestions() {
        TestCluster c = TestCluster.led(3, 1);
        long read = c.read(3);
        c.at(3).step(new Event.RollbackSuspected("a peer knows a later start"));
        c.settle();
        assertThat(c.at(3).reads).containsEntry(read, "refused");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void inALargerGroupAQuestionNeedsAThirdVoter(int size) {
        Bench b = Bench.leader(size);
        b.acknowledge(2, 2);
        b.acknowledge(3, 2);
        b.receive(4, new ReadIndex(1, 99));
        long round = b.lastRound();
        b.answer(4, round);
        b.receive(4, new ReadIndex(1, 99));
        b.receive(3, new ReadIndex(1, 77));
        assertThat(b.sent(ReadIndexReply.class)).isEmpty();
        b.answer(2, round);
        assertThat(b.sent(ReadIndexReply.class)).containsExactly(new ReadIndexReply(1, 2, 99, true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "true"})
    void aQuestionConfirmsNoOtherReadAndGivesNoLease(String lease) {
        Bench b = new Bench(3, Settings.of(java.util.Map.of("raft.lease", lease)));
        b.becomeLeader();
        b.acknowledge(2, 2);
        b.cluster.read(1);
        b.receive(2, new ReadIndex(1, 99));
        b.cluster.read(1);
        assertThat(b.sent(ReadIndexReply.class)).hasSize(1);
        assertThat(b.replica.reads).isEmpty();
    }

    @Test
    void theAnswerToACopyOfAQuestionServesNoLaterRead() {
        TestCluster c = TestCluster.led(3, 1);
        long first = c.read(2);
        TestCluster.InFlight question = c.network.get(0);
        c.read(2);
        c.network.clear();
        c.deliver(question);
        c.deliver(question);
        c.settle();
        assertThat(c.at(2).reads).containsOnlyKeys(first);
    }

    @Test
    void aReadIndexCommitsOnlyEntriesThatAreKnownToMatch() {
        Bench b = new Bench(3, new Recovery.Intact(), 1, 1, 1);
        b.receive(2, Bench.append(2, Bench.chain(1), 2, 2, 1));
        b.cluster.read(1);
        b.receive(2, new ReadIndexReply(2, 3, b.lastSent(ReadIndex.class).nonce(), true));
        assertThat(b.replica.commit()).isEqualTo(2);
    }

    @Test
    void aFollowerUsesEveryNonceOnce() {
        Bench b = new Bench(3);
        b.receive(2, new Heartbeat(1, 0, 1, 0));
        for (int i = 0; i < 100; i++) {
            b.cluster.read(1);
        }
        assertThat(b.sent(ReadIndex.class)).doesNotHaveDuplicates().hasSize(100);
    }
}
