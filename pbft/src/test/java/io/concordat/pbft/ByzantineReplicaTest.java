package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.Complaints;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.PbftMessage.StateReply;
import io.concordat.pbft.PbftMessage.StateRequest;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Messages of one Byzantine replica that once stopped correct ones. */
class ByzantineReplicaTest {
    /** Found with twins: a replica that had only the COMMITs stopped at another proposal for the slot. */
    @Test
    void aDifferentProposalAfterTheCommitsStopsNoReplica() {
        TestGroup group = new TestGroup(4);
        TestMember third = group.member(3);
        group.settle();
        Batch one = Batch.of(2, 1, TestMember.DATE, List.of(TestMember.request(1)));
        Batch other = Batch.of(2, 1, TestMember.DATE + 1, List.of(TestMember.request(1)));
        for (int signer : List.of(1, 2, 4)) {
            third.step(new Event.Received(
                    signer,
                    new Vote(TestSignatures.signed(Phase.COMMIT, 0, 2, one.digest(TestSignatures.CONTEXT), signer))));
        }

        third.step(new Event.Received(1, proposal(other)));

        assertThat(group.sent).noneMatch(f -> f.from() == 3 && f.matches(Phase.PREPARE));
        third.step(new Event.Received(1, proposal(one)));
        group.settle();
        assertThat(third.applied).contains(one);
    }

    @Test
    void aFalseIndexDoesNotPreventARecovery() {
        TestGroup group = new TestGroup(7);
        // Member 6 reports an index that the group will never reach.
        group.lose(f -> f.from() == 6 && f.message() instanceof StateReply);
        for (int i = 1; i <= 5; i++) {
            group.request(i);
            group.settle();
        }
        group.member(7).wipe();
        group.sent.clear();
        group.member(7).start();
        group.pass(200);
        long nonce = group.sent.stream()
                .filter(f -> f.from() == 7 && f.message() instanceof StateRequest)
                .mapToLong(f -> ((StateRequest) f.message()).nonce())
                .findFirst()
                .orElseThrow();
        group.member(7).step(new Event.Received(6, new StateReply(0, Statement.MAX, nonce, null, List.of())));

        group.pass(6_000);

        assertThat(group.member(7).protocol.status().role()).isEqualTo(Role.BACKUP);
    }

    @Test
    void manyBeatsGetNoMoreAnswersThanAFew() {
        TestGroup group = new TestGroup(4);
        group.lose(f -> f.matches(Phase.COMMIT));
        group.request(1);
        group.settle();
        group.pass(300);
        group.sent.clear();
        for (int i = 0; i < 1_000; i++) {
            group.member(2).step(new Event.Received(4, new Beat(0, 1, 1, true, false, false, false, 0)));
        }

        assertThat(group.sent.stream().filter(f -> f.from() == 2 && f.to() == 4))
                .hasSizeLessThan(5);
    }

    /** It says that it recovers, in a new incarnation each time. */
    @Test
    void F35_newIncarnationsBringNoMoreIdleSlots() {
        TestGroup group = new TestGroup(4);
        group.lose(f -> f.from() == 4 && f.message() instanceof Beat);
        for (int i = 0; i < 1_500; i++) {
            group.member(1).step(new Event.PeerConnected(4, i, i));
            group.member(1).step(new Event.Received(4, new Beat(0, 1, 1, true, false, true, false, 0)));
            group.pass(10);
        }

        assertThat(group.member(1).executed()).isBetween(100L, 4L * TestSignatures.CONFIG.window() + 1);
    }

    /** A primary that contradicts every other proposal could keep all requests just below the timeout. */
    @Test
    void aPrimaryThatIsProvedByzantineIsReplaced() {
        TestGroup group = new TestGroup(4);
        group.request(1);
        group.settle();
        convict(group, 1, List.of(2, 3, 4));

        group.pass(20);
        group.settle();

        assertThat(List.of(group.member(2), group.member(3), group.member(4)))
                .allSatisfy(m -> assertThat(m.view()).isEqualTo(1));
        group.request(2);
        group.settle();
        assertThat(group.executed()).allMatch(index -> index > 2);
    }

    @Test
    void evidenceAtOneReplicaDoesNotReplaceThePrimary() {
        TestGroup group = new TestGroup(4);
        group.request(1);
        group.settle();
        convict(group, 1, List.of(3));

        group.pass(20);
        group.request(2);
        group.settle();

        assertThat(group.sent).anyMatch(f -> f.from() == 3 && f.message() instanceof Complaints);
        assertThat(group.all).allSatisfy(m -> assertThat(m.view()).isZero());
        assertThat(group.member(2).executed()).isGreaterThan(2);
    }

    @Test
    void evidenceAgainstABackupChangesNoView() {
        TestGroup group = new TestGroup(4);
        group.request(1);
        group.settle();
        convict(group, 4, List.of(1, 2, 3));

        group.pass(20);

        assertThat(List.of(group.member(1), group.member(2), group.member(3)))
                .allSatisfy(m -> assertThat(m.view()).isZero());
    }

    private static void convict(TestGroup group, int byzantine, List<Integer> before) {
        for (int member : before) {
            for (Bytes said : List.of(Bytes.utf8("one"), Bytes.utf8("other"))) {
                group.member(member)
                        .step(new Event.Received(
                                byzantine,
                                new Vote(TestSignatures.signed(Phase.COMMIT, 0, 3, Hash.of(said), byzantine))));
            }
        }
    }

    private static PrePrepare proposal(Batch batch) {
        return new PrePrepare(
                TestSignatures.signed(Phase.PRE_PREPARE, 0, batch.index(), batch.digest(TestSignatures.CONTEXT), 1),
                batch);
    }
}
