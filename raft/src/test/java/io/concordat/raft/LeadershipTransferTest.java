package io.concordat.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.raft.RaftMessage.AppendEntries;
import io.concordat.raft.RaftMessage.Heartbeat;
import io.concordat.raft.RaftMessage.RequestVote;
import io.concordat.raft.RaftMessage.TimeoutNow;
import io.concordat.raft.RaftMessage.VoteReply;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Leadership transfer: thesis §3.10. */
class LeadershipTransferTest {
    private static void ask(TestReplica leader, int successor) {
        leader.step(new Event.AdminRequested(77, new AdminRequest.TransferLeadership(successor)));
    }

    private static List<AdminRequest.Outcome> answers(TestReplica replica) {
        return replica.trace.stream()
                .filter(Effect.AdminDone.class::isInstance)
                .map(e -> ((Effect.AdminDone) e).outcome())
                .toList();
    }

    private static List<Effect> intakes(TestReplica replica) {
        return replica.trace.stream().filter(Effect.Intake.class::isInstance).toList();
    }

    @Test
    void theSuccessorLeadsTheNextTermAndTheOperatorGetsTheResult() {
        TestCluster c = TestCluster.led(3, 1);
        long term = c.at(1).term();
        c.propose(1);
        ask(c.at(1), 3);
        c.settle();
        assertThat(c.at(3).leads()).isTrue();
        assertThat(answers(c.at(1))).containsExactly(new AdminRequest.Outcome.Leads(3, term + 1));
        assertThat(c.at(1).role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void withoutANamedSuccessorTheMostCompleteMemberIsChosen() {
        TestCluster c = TestCluster.led(3, 1);
        c.cut(1, 2);
        c.propose(1);
        c.run(1);
        ask(c.at(1), 0);
        c.settle();
        assertThat(c.at(3).leads()).isTrue();
    }

    @Test
    void theSuccessorStartsAnElectionOnlyAfterItHasTheWholeLog() {
        Bench b = Bench.leader(3);
        b.acknowledge(2, 2);
        b.cluster.propose(1);
        ask(b.replica, 2);
        b.tick(12);
        assertThat(b.sent(TimeoutNow.class)).isEmpty();
        b.acknowledge(2, 3);
        assertThat(b.sent(TimeoutNow.class)).containsExactly(new TimeoutNow(1, 1, 3));
    }

    @Test
    void proposalsAreHeldDuringATransfer() {
        Bench b = Bench.leader(3);
        b.acknowledge(2, 2);
        ask(b.replica, 2);
        long held = b.cluster.propose(1);
        assertThat(intakes(b.replica)).containsExactly(new Effect.Intake(Effect.Proposals.HELD, 2));
        assertThat(b.replica.proposals.get(held)).isEqualTo("refused");
        assertThat(b.replica.last()).isEqualTo(2);
    }

    @Test
    void aTransferFailsAfterAnElectionTimeout() {
        Bench b = Bench.leader(3);
        b.acknowledge(2, 2);
        b.acknowledge(3, 2);
        ask(b.replica, 2);
        for (int i = 0; i < 50; i++) {
            b.tick(1);
            b.answer(3, 0);
        }
        assertThat(b.replica.leads()).isTrue();
        assertThat(intakes(b.replica)).endsWith(new Effect.Intake(Effect.Proposals.TAKEN, 0));
        assertThat(answers(b.replica))
                .singleElement()
                .isInstanceOfSatisfying(AdminRequest.Outcome.Refused.class, r -> assertThat(r.code())
                        .isEqualTo(ErrorCode.TRANSFER_FAILED));
        assertThat(b.replica.proposals.get(b.cluster.propose(1))).startsWith("entry 3");
    }

    @Test
    void aTransferFailsWhenTheConnectionToTheSuccessorBreaks() {
        Bench b = Bench.leader(3);
        b.acknowledge(2, 2);
        ask(b.replica, 2);
        b.replica.step(new Event.PeerUnreachable(2, true));
        assertThat(answers(b.replica)).hasSize(1);
        assertThat(b.replica.proposals.get(b.cluster.propose(1))).startsWith("entry 3");
    }

    @Test
    void aTransferToADeadOrSilentMemberIsRefusedAtOnceAndHoldsNoProposal() {
        Bench dead = Bench.leader(3);
        dead.replica.step(new Event.PeerUnreachable(2, true));
        Bench silent = Bench.leader(3);
        for (int i = 0; i < 60; i++) {
            silent.tick(1);
            silent.answer(3, 0);
        }
        TestCluster elected = TestCluster.led(3, 1);
        elected.cut(2, 3);
        elected.at(3).step(new Event.PeerUnreachable(2, true));
        ask(elected.at(1), 3);
        elected.settle();

        for (TestReplica leader : List.of(dead.replica, silent.replica, elected.at(3))) {
            ask(leader, 2);
            assertThat(answers(leader))
                    .containsExactly(
                            new AdminRequest.Outcome.Refused(ErrorCode.TRANSFER_FAILED, "node 2 cannot be reached"));
            assertThat(intakes(leader)).isEmpty();
        }
    }

    @Test
    void aFollowerThatIsSlowToExecuteReportsThatItIsUnfit() {
        Bench b = new Bench(3, new Recovery.Intact(), 1, 1);
        b.replica.executes = false;
        b.receive(2, Bench.append(1, Bench.chain(1), 2, 2, 2));
        assertThat(reportsUnfit(b, 15)).isFalse();
        assertThat(reportsUnfit(b, 15)).isTrue();

        b.replica.step(new Event.Applied(2));
        assertThat(reportsUnfit(b, 1)).isFalse();
    }

    private static boolean reportsUnfit(Bench follower, int heartbeats) {
        follower.replica.trace.clear();
        for (int i = 0; i < heartbeats; i++) {
            follower.tick(10);
            follower.receive(2, new Heartbeat(1, 2, 0, 0));
        }
        return follower.replica.trace.stream()
                .anyMatch(e -> e instanceof Effect.Send send && send.message() instanceof HealthReport.Unfit);
    }

    @Test
    void theSuccessorRequestsVotesAtOnceAndNamesTheTransfer() {
        Bench b = new Bench(3, new Recovery.Intact(), 1, 1);
        List<io.concordat.batch.LogEntry> chain = Bench.chain(1);
        b.receive(2, Bench.append(1, chain, 2, 2, 2));
        b.receive(2, new TimeoutNow(1, 1, 2));
        assertThat(b.sent(RequestVote.class)).hasSize(2).allSatisfy(r -> assertThat(r)
                .isEqualTo(new RequestVote(2, 1, 2, true)));
    }

    @Test
    void aTimeoutNowIsIgnoredFromOthersOrForAnotherLog() {
        Bench b = new Bench(3, new Recovery.Intact(), 1, 1);
        b.receive(2, Bench.append(1, Bench.chain(1), 2, 2, 2));
        b.receive(3, new TimeoutNow(1, 1, 2));
        b.receive(2, new TimeoutNow(1, 1, 3));
        b.receive(2, new TimeoutNow(0, 0, 2));
        assertThat(b.sent(RequestVote.class)).isEmpty();
        assertThat(b.replica.term()).isEqualTo(1);
    }

    @Test
    void onlyATransferMovesVotesFromALiveLeader() {
        Bench b = new Bench(3, new Recovery.Intact(), 1, 1);
        b.receive(2, Bench.append(1, Bench.chain(1), 2, 2, 2));
        b.receive(3, new RequestVote(2, 1, 2));
        assertThat(b.sent(VoteReply.class)).isEmpty();
        b.receive(3, new RequestVote(2, 1, 2, true));
        assertThat(b.sent(VoteReply.class)).containsExactly(new VoteReply(2, 3, true));
    }

    @Test
    void aTransferDoesNotElectAShorterLog() {
        TestCluster c = TestCluster.led(3, 1);
        c.cut(1, 3);
        c.propose(1);
        c.run(1);
        c.at(2).step(new Event.Received(3, new RequestVote(c.at(1).term() + 1, 1, 1, true)));
        assertThat(c.network).noneMatch(f -> f.message() instanceof VoteReply v && v.granted());
    }

    @Test
    void invalidTransfersAreRefused() {
        Bench b = Bench.leader(3);
        b.acknowledge(2, 2);
        ask(b.replica, 9);
        ask(b.replica, 1);
        ask(b.replica, 2);
        ask(b.replica, 3);
        assertThat(answers(b.replica))
                .satisfiesExactly(
                        a -> assertThat(((AdminRequest.Outcome.Refused) a).code())
                                .isEqualTo(ErrorCode.NO_SUCH_NODE),
                        a -> assertThat(a).isEqualTo(new AdminRequest.Outcome.Leads(1, 1)),
                        a -> assertThat(((AdminRequest.Outcome.Refused) a).code())
                                .isEqualTo(ErrorCode.BUSY));
    }

    @Test
    void theAnswerNamesAnotherElectedLeader() {
        Bench b = Bench.leader(3);
        b.acknowledge(2, 2);
        ask(b.replica, 2);
        b.receive(3, new Heartbeat(2, 0, 0, 0));
        assertThat(answers(b.replica))
                .singleElement()
                .isInstanceOfSatisfying(AdminRequest.Outcome.Refused.class, r -> assertThat(r.message())
                        .contains("node 3 was elected"));
    }

    @Test
    void aLostTimeoutNowIsRepeated() {
        TestCluster c = TestCluster.led(3, 1);
        ask(c.at(1), 2);
        c.drop(f -> f.message() instanceof TimeoutNow);
        c.run(15);
        assertThat(c.at(2).leads()).isTrue();
        assertThat(c.network).noneMatch(f -> f.message() instanceof AppendEntries);
    }
}
