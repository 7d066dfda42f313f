package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.PbftMessage.Decided;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a replica answers a read that is not ordered. */
class ReadBarrierTest {
    private final TestGroup group = new TestGroup(4);

    @Test
    void everyReplicaAnswersAtOnceAndWritesNothingWhileNoSlotIsOpen() {
        group.requests(2);
        for (TestMember member : group.all) {
            int writes = member.writes.size();

            member.step(new Event.ReadRequested(7));

            assertThat(verdicts(member)).containsExactly(new Effect.ServeRead(7, 3));
            assertThat(member.writes).hasSize(writes);
        }
    }

    /**
     * Nodes 1 and 2 have replied to the command. If node 2 is Byzantine, it makes a quorum for the old value with nodes
     * 3 and 4, unless one of them waits.
     */
    @Test
    void aReplicaThatHasSentItsCommitAnswersOnlyWithThatSlot() {
        decideAtNodesOneAndTwo();
        TestMember behind = group.member(3);

        behind.step(new Event.ReadRequested(7));
        assertThat(verdicts(behind)).isEmpty();

        group.loseNothing();
        group.pass(700);
        assertThat(verdicts(behind)).containsExactly(new Effect.ServeRead(7, 2));
    }

    @Test
    void aReadWaitsForTheLastOfSeveralSlotsWithACommit() {
        decideAtNodesOneAndTwo();
        group.propose(1, 50);
        group.settle();
        assertThat(group.executed()).containsExactly(3L, 3L, 1L, 1L);
        TestMember behind = group.member(3);

        behind.step(new Event.ReadRequested(7));
        group.loseNothing();
        group.pass(700);

        assertThat(verdicts(behind)).containsExactly(new Effect.ServeRead(7, 3));
    }

    @Test
    void aCommitFromBeforeARestartHoldsReadsToo() {
        decideAtNodesOneAndTwo();
        TestMember behind = group.member(3);
        behind.crash();
        behind.start();
        group.settle();

        behind.step(new Event.ReadRequested(7));
        assertThat(verdicts(behind)).isEmpty();

        group.loseNothing();
        group.pass(700);
        assertThat(verdicts(behind)).containsExactly(new Effect.ServeRead(7, 2));
    }

    @Test
    void aCommitOfAnEarlierViewHoldsReadsToo() {
        decideAtNodesOneAndTwo();
        group.member(1).crash();
        List.of(2, 3, 4).forEach(node -> group.member(node).step(new Event.PeerUnreachable(1, true)));
        group.pass(100);
        TestMember behind = group.member(3);
        assertThat(behind.protocol.status().term()).isEqualTo(1);

        behind.step(new Event.ReadRequested(7));

        assertThat(verdicts(behind)).isEmpty();
    }

    @Test
    void aSlotThatStaysOpenMakesOneReadWaitAndNoMore() {
        decideAtNodesOneAndTwo();
        TestMember behind = group.member(3);

        behind.step(new Event.ReadRequested(7));
        group.pass(1_010);
        behind.step(new Event.ReadRequested(8));
        assertThat(verdicts(behind)).containsExactly(new Effect.RefuseRead(7), new Effect.RefuseRead(8));

        group.loseNothing();
        group.pass(700);
        behind.step(new Event.ReadRequested(9));
        assertThat(verdicts(behind)).endsWith(new Effect.ServeRead(9, 2));
    }

    @Test
    void aReplicaThatLostItsStateAnswersNoRead() {
        group.requests(1);
        TestMember wiped = group.member(3);
        wiped.wipe();
        wiped.start();

        wiped.step(new Event.ReadRequested(7));

        assertThat(verdicts(wiped)).containsExactly(new Effect.RefuseRead(7));
    }

    /** Nodes 3 and 4 send their COMMITs for slot 2, and do not learn that it is decided. */
    private void decideAtNodesOneAndTwo() {
        group.lose(f -> f.to() >= 3 && (f.matches(Phase.COMMIT) || f.message() instanceof Decided));
        group.propose(1, 50);
        group.settle();
        assertThat(group.executed()).containsExactly(2L, 2L, 1L, 1L);
    }

    private static List<Effect> verdicts(TestMember member) {
        return member.others.stream()
                .filter(effect -> effect instanceof Effect.ServeRead || effect instanceof Effect.RefuseRead)
                .toList();
    }
}
