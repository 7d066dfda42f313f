package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.Body;
import io.concordat.pbft.PbftMessage.Complaints;
import io.concordat.pbft.PbftMessage.Decided;
import io.concordat.pbft.PbftMessage.Fetch;
import io.concordat.pbft.PbftMessage.NewView;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.PbftMessage.ViewChange;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.Protocol.Role;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Proposals for slots that are already decided: they are late or forged, and stop no correct replica. */
class StaleProposalTest {
    private static Predicate<Flight> replaceFirstPrimaryUnnoticed(TestGroup group) {
        // Only requests of node 1 arrive, and it receives everything except the view change.
        Predicate<Flight> cut = f -> (f.from() == 1 && !(f.message() instanceof Fetch || f.message() instanceof Beat))
                || (f.to() == 1
                        && (f.message() instanceof Complaints
                                || f.message() instanceof ViewChange
                                || f.message() instanceof NewView));
        group.lose(cut);
        group.request(1);
        group.pass(4_000);
        assertThat(group.member(2).protocol.status().role()).isEqualTo(Role.PRIMARY);
        group.propose(2, 1);
        group.pass(500);
        assertThat(group.member(1).view()).isZero();
        return cut;
    }

    @Test
    void anOldPrimaryDoesNotLeadFromWhatALaterViewHasDecided() {
        TestGroup group = new TestGroup(4);
        assertThat(group.member(1).protocol.leadsFrom()).isEqualTo(2);
        replaceFirstPrimaryUnnoticed(group);

        assertThat(group.member(1).executed()).isGreaterThan(1);
        assertThat(group.member(1).protocol.leadsFrom())
                .isEqualTo(group.member(1).executed() + 1);
        assertThat(group.member(2).protocol.leadsFrom()).isEqualTo(2);
        assertThat(group.member(3).protocol.leadsFrom()).isZero();

        LogEntry decided = group.member(2).entries().get(1);
        assertThat(group.member(1).protocol.hasProposed(decided)).isFalse();
        assertThat(group.member(2).protocol.hasProposed(decided)).isTrue();
    }

    @Test
    void anOldPrimaryProposesNothingWhereALaterViewHasDecided() {
        TestGroup group = new TestGroup(4);
        Predicate<Flight> cut = replaceFirstPrimaryUnnoticed(group);
        long before = group.member(2).executed();
        assertThat(group.member(1).executed()).isEqualTo(before);

        group.lose(cut.or(f -> f.to() == 1 && (f.message() instanceof Body || f.message() instanceof Decided)));
        group.propose(2, 2);
        group.settle();
        assertThat(group.member(2).executed()).isEqualTo(before + 1);
        assertThat(group.member(1).executed()).as("decided, and not known what").isEqualTo(before);
        group.propose(1, 3);
        group.settle();
        assertThat(group.member(1).protocol.proposable()).isFalse();
        group.loseNothing();
        group.pass(3_000);
        assertThat(group.equal()).isTrue();
    }

    @Test
    void aDifferentProposalForADecidedSlotStopsNoReplica() {
        TestGroup group = new TestGroup(4);
        group.lose(f -> f.to() == 4 && (f.message() instanceof PrePrepare || f.message() instanceof Body));
        group.request(1);
        group.settle();
        assertThat(group.executed()).containsExactly(2L, 2L, 2L, 1L);
        group.deliver(new Flight(1, 4, proposal(0, 2, 99)));
        group.settle();
        assertThat(group.sent).noneMatch(f -> f.from() == 4 && f.matches(Phase.PREPARE));
        group.loseNothing();
        group.pass(2_000);
        assertThat(group.equal()).isTrue();
    }

    private static PrePrepare proposal(long view, long index, int mark) {
        Batch batch = Batch.of(index, mark, TestMember.DATE, List.of());
        int primary = TestSignatures.FOUR.primary(view);
        return new PrePrepare(
                TestSignatures.signed(Phase.PRE_PREPARE, view, index, batch.digest(TestSignatures.CONTEXT), primary),
                batch);
    }
}
