package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.PreparedCertificate;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.Complaints;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

/** View changes: which messages count, which are sent again, and what happens to waiting requests. */
class ViewChangerTest {
    private final TestGroup group = new TestGroup(4);

    @Test
    void P30_viewChangesForAnEarlierViewDoNotOpenALaterOne() {
        group.lose(f -> true);
        group.deliver(new Flight(1, 3, TestSignatures.change(1, 1, null)));
        group.deliver(new Flight(2, 3, TestSignatures.change(2, 2, null)));
        group.deliver(new Flight(2, 3, TestSignatures.complaints(1, 2, 4)));
        group.pass(100);
        assertThat(group.member(3).view()).isEqualTo(2);
        assertThat(group.sent).noneMatch(f -> f.from() == 3 && f.matches(Phase.NEW_VIEW));
        group.deliver(new Flight(4, 3, TestSignatures.change(2, 4, null)));
        group.settle();
        assertThat(group.sent).anyMatch(f -> f.from() == 3 && f.matches(Phase.NEW_VIEW));
    }

    @Test
    void P31_preparesThatComeAfterLeavingMakeNoCommit() {
        PrePrepare proposal = proposal(0, 2, 7);

        group.lose(f -> true);
        group.deliver(new Flight(1, 3, proposal));
        group.leavesAlone(3);
        for (int backup : List.of(2, 4)) {
            Statement prepare = TestSignatures.signed(
                    Phase.PREPARE, 0, 2, proposal.statement().digest(), backup);
            group.deliver(new Flight(backup, 3, new Vote(prepare)));
        }
        group.settle();
        assertThat(group.sent).noneMatch(f -> f.from() == 3 && f.matches(Phase.COMMIT));
    }

    @Test
    void P35_aViewChangeThatAllMissedIsSentAgain() {
        group.lose(f -> f.matches(Phase.VIEW_CHANGE));
        withoutItsPrimary(2, 3, 4);
        group.pass(2_500);
        assertThat(group.member(2).view()).isEqualTo(1);
        assertThat(leaders()).containsOnly(0);
        group.loseNothing();
        group.pass(2_100);
        assertThat(leaders()).containsOnly(2);
    }

    @Test
    void P35_aNewViewThatOneMissedIsSentAgain() {
        group.lose(f -> f.matches(Phase.NEW_VIEW) && f.to() == 4);
        withoutItsPrimary(2, 3, 4);
        group.pass(2_500);
        assertThat(leaders()).containsExactly(2, 2, 0);
        group.loseNothing();
        group.pass(2_100);
        assertThat(leaders()).containsOnly(2);
    }

    @Test
    void P39_twoSilentPrimariesInARowAreBothLeft() {
        TestGroup seven = new TestGroup(7);
        seven.member(1).crash();
        seven.member(2).crash();
        for (int node = 3; node <= 7; node++) {
            seven.member(node).step(new Event.BundlePending(TestMember.request(1)));
        }
        seven.pass(8_000);
        assertThat(seven.member(7).view()).isEqualTo(2);
        assertThat(seven.executed()).containsOnly(2L);
    }

    @Test
    void P42_anEmptySlotIsExecutedLikeAnyOther() {
        group.lose(f -> f.message().term() == 0
                && (f.matches(Phase.PREPARE) && f.message().index() == 2 || f.matches(Phase.COMMIT)));
        group.request(1);
        group.settle();
        group.request(2);
        group.settle();
        group.member(1).crash();
        group.pass(4_000);
        assertThat(group.all.subList(1, 4)).allSatisfy(m -> {
            assertThat(m.applied.get(1).encoded())
                    .isEqualTo(ViewChangeRules.nullBatch(2).encoded());
            assertThat(m.applied.get(2).bundles()).hasSize(1);
        });
        assertThat(group.equal()).isTrue();
        group.propose(2, 3);
        group.settle();
        assertThat(group.executed()).containsOnly(group.member(2).executed());
    }

    @Test
    void P43_whatWasWaitedForBeforeTheChangeIsBroughtToTheNewPrimary() {
        withoutItsPrimary(3, 4);
        group.pass(4_000);
        assertThat(leaders()).containsOnly(2);
        assertThat(group.executed()).containsOnly(2L);
    }

    /** Node 2 is Byzantine. It alone has a certificate for the first batch, and no replica has the batch any more. */
    @Test
    void F05_aCertificateWhoseBatchIsGoneBlocksNoView() {
        group.member(2).crash();
        group.lose(f -> f.to() == 4 && f.message() instanceof PrePrepare);
        group.request(1);
        group.settle();
        Statement first = statementOf(1, Phase.PRE_PREPARE);
        PreparedCertificate prepared = new PreparedCertificate(
                first,
                List.of(TestSignatures.signed(Phase.PREPARE, 0, 2, first.digest(), 2), statementOf(3, Phase.PREPARE)));
        List<Integer> honest = List.of(1, 3, 4);
        honest.forEach(m -> group.member(m).step(new Event.BundlePending(TestMember.request(1))));
        group.loseNothing();
        PbftMessage begin = TestSignatures.newView(
                1,
                TestSignatures.FOUR,
                TestSignatures.change(1, 1, null),
                TestSignatures.change(1, 3, null),
                TestSignatures.change(1, 4, null));
        honest.forEach(m -> group.deliver(new Flight(2, m, begin)));
        honest.forEach(m -> group.deliver(new Flight(2, m, proposal(1, 2, m))));
        group.settle();

        for (int i = 0; i < 1_000 && group.member(1).executed() < 2; i++) {
            for (int node : honest) {
                boolean begun = group.member(node).protocol.status().leader() != 0;
                long next = group.member(node).view() + (begun ? 1 : 0);
                group.deliver(new Flight(2, node, TestSignatures.change(next, 2, null, prepared)));
            }
            group.pass(50);
        }

        assertThat(group.member(1).view())
                .as("the first view with a correct primary")
                .isEqualTo(2);
        assertThat(group.member(1).applied.get(1).bundles()).hasSize(1);
        assertThat(group.equal()).isTrue();
    }

    /** Replica 4 is behind by more than a window when view 1 begins, and its vote is needed afterwards. */
    @Test
    void F33_whatLaysBeyondTheWindowIsVotedOnWhenTheWindowHasMoved() {
        group.lose(f -> f.to() == 4);
        group.requests(128);
        group.lose(f -> f.to() == 4 || f.matches(Phase.COMMIT));
        group.requests(1);
        group.member(1).crash();
        group.lose(f -> f.to() == 4 && !(f.matches(Phase.NEW_VIEW) || f.message() instanceof Complaints));
        group.pass(2_600);
        assertThat(leaders()).containsOnly(2);
        assertThat(group.executed()).containsExactly(129L, 129L, 1L);

        group.loseNothing();
        group.pass(1_500);

        assertThat(group.executed()).allMatch(index -> index >= 130);
        assertThat(group.member(2).view()).isEqualTo(1);
    }

    private Statement statementOf(int signer, Phase phase) {
        return group.sent.stream()
                .filter(f -> f.from() == signer && f.matches(phase))
                .map(f -> ((PbftMessage.Signed) f.message()).statement())
                .findFirst()
                .orElseThrow();
    }

    /** Node 1 has crashed, and {@code waiting} have a request. */
    private void withoutItsPrimary(int... waiting) {
        group.member(1).crash();
        for (int node : waiting) {
            group.member(node).step(new Event.BundlePending(TestMember.request(1)));
        }
    }

    /** The primary as each running replica sees it, 0 for none. */
    private List<Integer> leaders() {
        return group.all.stream()
                .filter(m -> !m.down)
                .map(m -> m.protocol.status().leader())
                .toList();
    }

    private static PrePrepare proposal(long view, long index, int mark) {
        Batch batch = Batch.of(index, mark, TestMember.DATE, List.of());
        int primary = TestSignatures.FOUR.primary(view);
        return new PrePrepare(
                TestSignatures.signed(Phase.PRE_PREPARE, view, index, batch.digest(TestSignatures.CONTEXT), primary),
                batch);
    }
}
