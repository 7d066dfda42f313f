package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.PreparedCertificate;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.NewView;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.PbftMessage.Stable;
import io.concordat.pbft.PbftMessage.StateReply;
import io.concordat.pbft.PbftMessage.ViewChange;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.Protocol.Role;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A replica that lost its state returns: what it signed before still exists and must stay true. */
class StateLossTest {
    private final TestGroup group = new TestGroup(4);

    @Test
    void aMemberThatDiesDuringItsRecoveryLetsTheGroupRest() {
        group.requests(5);
        group.member(4).wipe();
        group.member(4).start();
        for (int step = 0; step < 500 && !waitsForACheckpoint(4); step++) {
            group.pass(10);
        }
        assertThat(waitsForACheckpoint(4)).isTrue();
        group.member(4).crash();
        group.pass(10_000);
        long before = group.member(1).executed();

        group.pass(25_000);

        assertThat(group.member(1).executed()).isEqualTo(before);
        assertThat(group.member(2).protocol.idleNanos()).isPositive();
    }

    @Test
    void anIdleGroupLetsAMemberRecoverAlthoughAnotherHasLeftTheViewAlone() {
        leavesAlone(2);
        group.loseNothing();
        group.member(3).wipe();
        group.member(3).start();

        group.pass(15_000);

        assertThat(group.member(3).protocol.status().stateLost()).isFalse();
        assertThat(group.all.stream().map(TestMember::view).distinct()).hasSize(1);
    }

    private boolean waitsForACheckpoint(int node) {
        return group.sent.stream().anyMatch(f -> f.from() == node && f.message() instanceof Beat beat && beat.waits());
    }

    /** Node 2 is Byzantine. It kept a VIEW-CHANGE that node 4 signed before its disk was replaced. */
    @Test
    void F02_anOldViewChangeDoesNotRemoveAnExecutedSlot() {
        ViewChange old = leavesAlone(4);
        replaceDisk(4);
        group.lose(f -> f.from() == 3 || f.to() == 3 || f.matches(Phase.COMMIT) && f.to() != 1);
        group.request(50);
        group.settle();
        long slot = group.member(1).executed();
        assertThat(group.member(1).applied.get((int) slot - 1).bundles()).hasSize(1);

        group.member(1).crash();
        group.member(2).crash();
        beginWithout(slot, old, leavesAlone(3));

        assertThat(group.member(3).executed()).isLessThan(slot);
        assertThat(group.member(4).executed()).isLessThan(slot);
    }

    /** Node 2 begins the view of an old VIEW-CHANGE and tries to have another batch decided for {@code slot}. */
    private void beginWithout(long slot, ViewChange old, ViewChange honest) {
        ViewChange own = TestSignatures.change(
                old.term(), 2, honest.stable(), honest.prepared().toArray(PreparedCertificate[]::new));
        NewView begin = TestSignatures.newView(old.term(), TestSignatures.FOUR, own, honest, old);
        group.loseNothing();
        List.of(3, 4).forEach(node -> group.deliverForged(new Flight(2, node, begin)));
        group.settle();
        List<Batch> before = group.member(3).applied;
        Batch other = Batch.of(slot, before.get(before.size() - 1).proposedNanos(), TestMember.DATE, List.of());
        for (Phase phase : List.of(Phase.PRE_PREPARE, Phase.PREPARE, Phase.COMMIT)) {
            Statement said = TestSignatures.signed(phase, old.term(), slot, other.digest(TestSignatures.CONTEXT), 2);
            PbftMessage message = phase == Phase.PRE_PREPARE ? new PrePrepare(said, other) : new Vote(said);
            List.of(3, 4).forEach(node -> group.deliver(new Flight(2, node, message)));
            group.settle();
        }
    }

    /** It no longer votes in its view. In each later view that it leads, it would have a new timeout. */
    @Test
    void F02_aPrimaryThatLeavesItsViewAloneIsReplaced() {
        for (int node = 2; node <= 4; node++) {
            group.deliver(new Flight(1, node, TestSignatures.change(4, 1, null)));
        }
        group.pass(20);

        assertThat(group.all)
                .allSatisfy(m -> assertThat(m.protocol.status().leader()).isEqualTo(2));
    }

    /** Node 4 is Byzantine: it reports a state loss and shows its VIEW-CHANGEs only to the primary of the moment. */
    @Test
    void F02_oneByzantineReplicaDoesNotMakePrimariesLeaveTheirViews() {
        group.member(4).crash();
        for (int node = 1; node <= 3; node++) {
            group.deliver(new Flight(4, node, new Beat(0, 1, 1, true, false, true, true, 0)));
        }
        for (int request = 0; request < 50; request++) {
            for (int node = 1; node <= 3; node++) {
                if (group.member(node).protocol.status().role().leads()) {
                    long next = group.member(node).view() + 1;
                    group.deliver(new Flight(4, node, TestSignatures.change(next, 4, null)));
                }
            }
            group.request(request);
            group.pass(100);
        }
        group.pass(500);

        assertThat(group.member(1).view()).isEqualTo(1);
        assertThat(group.member(1).applied.stream()
                        .flatMap(b -> b.bundles().stream())
                        .distinct())
                .hasSize(50);
    }

    @Test
    void pretendedLossesEndViewsEverMoreRarely() {
        BusyGroup busy = new BusyGroup(group, Map.of("pbft.request-timeout", "200ms"));
        group.member(3).crash();

        busy.passWithPretendedLosses(3, 50_000);

        assertThat(List.of(1, 5, 9))
                .as("the seconds for which node 2 has led")
                .extracting(view -> busy.millisOf(view) / 1_000)
                .containsExactly(1L, 4L, 16L);
    }

    @Test
    void aMemberReturnsAlthoughEveryPrimaryHasFollowedItBefore() {
        BusyGroup busy = new BusyGroup(group, Map.of("pbft.request-timeout", "200ms"));
        for (int loss = 0; loss < 5; loss++) {
            group.member(3).wipe();
            group.member(3).start();
            busy.pass(5_000);
            assertThat(group.member(3).protocol.status().stateLost()).isFalse();
        }
    }

    @Test
    void F02_aReplacedDiskCostsOneViewChange() {
        TestGroup seven = new TestGroup(7);
        seven.requests(3);
        seven.member(5).wipe();
        seven.member(5).start();
        seven.pass(10_000);

        assertThat(seven.all).allSatisfy(m -> {
            assertThat(m.view()).isEqualTo(1);
            assertThat(m.protocol.status().leader()).isEqualTo(2);
        });
        assertThat(seven.member(5).protocol.status().role()).isEqualTo(Role.BACKUP);
    }

    /** Replica 4 has its answers about view 0 when view 1 begins. */
    @Test
    void F02_aViewChangeDuringARecoveryIsNotFollowedByAnotherPrimary() {
        group.requests(3);
        group.member(4).wipe();
        group.member(4).start();
        group.pass(200);
        NewView later = TestSignatures.newView(
                1,
                TestSignatures.FOUR,
                TestSignatures.change(1, 1, null),
                TestSignatures.change(1, 2, null),
                TestSignatures.change(1, 3, null));
        group.all.forEach(m -> group.deliver(new Flight(2, m.node, later)));
        group.pass(10_000);

        assertThat(group.member(4).protocol.status().role()).isEqualTo(Role.BACKUP);
        assertThat(group.all)
                .allSatisfy(m -> assertThat(m.protocol.status().leader()).isEqualTo(2));
    }

    /** Node 2 reports a height that no replica will reach, and is repaired afterwards. */
    @Test
    void F25_oneFalseHeightDoesNotOutliveItsFault() {
        group.requests(3);
        group.lose(f -> f.from() == 2 && f.message() instanceof StateReply);
        group.member(4).wipe();
        group.sent.clear();
        group.member(4).start();
        group.pass(200);
        StateReply honest = group.sent.stream()
                .filter(f -> f.from() == 2 && f.to() == 4 && f.message() instanceof StateReply)
                .map(f -> (StateReply) f.message())
                .findFirst()
                .orElseThrow();
        group.deliver(new Flight(2, 4, new StateReply(0, Statement.MAX, honest.nonce(), null, List.of())));

        group.loseNothing();
        group.pass(10_000);

        assertThat(group.member(4).protocol.status().role()).isEqualTo(Role.BACKUP);
    }

    /** The group is in a later view already, so replica 4 stays in it. Replica 3 fails just before. */
    @Test
    void F33_whatWasAcceptedDuringRecoveryIsVotedOnAfterwards() {
        group.requests(3);
        group.member(4).wipe();
        group.member(4).start();
        group.lose(f -> f.to() == 4
                && f.message().index() >= 192
                && (f.matches(Phase.CHECKPOINT) || f.message() instanceof Stable));
        group.pass(1_000);
        NewView later = TestSignatures.newView(
                4,
                TestSignatures.FOUR,
                TestSignatures.change(4, 1, null),
                TestSignatures.change(4, 2, null),
                TestSignatures.change(4, 3, null));
        group.all.forEach(m -> group.deliver(new Flight(1, m.node, later)));
        group.requests(200 - (int) group.member(1).executed());
        assertThat(group.member(4).protocol.status().stateLost()).isTrue();
        group.member(3).crash();
        group.requests(1);
        long before = group.member(1).executed();

        group.loseNothing();
        group.pass(1_000);
        assertThat(group.member(4).view()).isEqualTo(4);
        assertThat(group.executed()).allMatch(index -> index > before);
    }

    private void replaceDisk(int node) {
        group.loseNothing();
        group.requests(3);
        group.member(node).wipe();
        group.member(node).start();
        group.pass(10_000);
        assertThat(group.member(node).protocol.status().role()).isEqualTo(Role.BACKUP);
    }

    /** Returns the VIEW-CHANGE that it signs. */
    private ViewChange leavesAlone(int node) {
        group.sent.clear();
        group.leavesAlone(node);
        return group.sent.stream()
                .filter(f -> f.from() == node && f.matches(Phase.VIEW_CHANGE))
                .map(f -> (ViewChange) f.message())
                .findFirst()
                .orElseThrow();
    }
}
