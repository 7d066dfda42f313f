package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.pacing.internal.Overlap;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.ClusterTime;
import io.concordat.protocol.Event;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Byzantine primaries that try to control the cluster time, and a correct one behind a slow link. The primary is node
 * 1, and the request timeout is 2 s.
 */
class PrimaryClockTest {
    private static final long SECOND = 1_000_000_000L;

    private final TestGroup group = new TestGroup(4);

    @BeforeEach
    void oneHonestBatch() {
        group.settle();
        group.request(1);
        group.settle();
        group.member(1).down = true;
    }

    /** Two backups measure from the late one, so the next ones seem early to them. */
    @Test
    void aProposalThatArrivesLateDoesNotDelayAllLaterOnes() {
        group.member(1).down = false;
        group.lose(f -> f.message() instanceof PrePrepare && f.to() != 2);
        group.request(2);
        group.pass(1_500);
        group.loseNothing();
        group.pass(600);
        group.request(3);
        group.pass(20);

        assertThat(group.executed()).containsOnly(4L);
    }

    @Test
    void theClockOfACrashedBackupDoesNotCount() {
        group.member(1).down = false;
        group.pass(600);
        group.member(4).down = true;
        group.pass(2_000);
        group.lose(f -> f.message() instanceof PrePrepare && f.to() == 3);
        group.propose(1, 2);
        group.pass(800);
        group.loseNothing();
        group.pass(1_200);
        group.request(3);
        group.pass(20);

        assertThat(group.executed()).containsOnly(4L);
    }

    /** Slot 5 waits for its turn for a minute. Slot 4 releases it and is never decided. */
    @Test
    void aProposalThatHasWaitedDoesNotSetTheClocksOfBackupsBack() {
        long start = reached();
        propose(5, start);
        for (int second = 0; second < 60; second++) {
            group.pass(1_000);
            // A silent primary would lose its view.
            List.of(2, 3, 4).forEach(backup -> group.member(backup).protocol.heardFrom(1, group.now));
        }
        propose(3, start + 60 * SECOND);
        group.lose(f -> f.matches(Phase.PREPARE));
        propose(4, start + 60 * SECOND);
        group.lose(f -> f.matches(Phase.PREPARE) && f.message().term() == 0);

        group.request(2);
        group.pass(4_000);

        assertThat(group.member(2).view()).isEqualTo(1);
        assertThat(group.executed()).containsOnly(4L);
    }

    @Test
    void F03_aPrimaryGetsOneSurplusAndNotOnePerSlot() {
        long start = reached();
        for (int slot = 3; slot <= 62; slot++) {
            propose(slot, start + (slot - 2) * ClusterTime.SURPLUS_NANOS / 4);
        }
        assertThat(reached()).isBetween(start + 1, start + ClusterTime.SURPLUS_NANOS);
    }

    @Test
    void aPrimaryGetsNoSecondSurplusFromBackupsThatRestart() {
        long start = reached();
        propose(3, start + ClusterTime.SURPLUS_NANOS);
        group.pass(50);
        restartBackups();

        propose(4, start + 2 * ClusterTime.SURPLUS_NANOS);
        assertThat(group.executed()).containsOnly(3L);
        group.pass(520);
        assertThat(group.executed()).containsOnly(4L);
    }

    @Test
    void backupsThatRestartBeforeTheirFirstDecisionKeepTheBoundOfTheirVotes() {
        TestGroup fresh = new TestGroup(4);
        fresh.pass(100);
        fresh.lose(f -> f.matches(Phase.COMMIT));
        fresh.requests(1);
        fresh.member(2).crash();
        fresh.member(2).start();
        fresh.sent.clear();

        Batch batch = Batch.of(3, 30 * SECOND, TestMember.DATE, List.of());
        Statement statement = TestSignatures.signed(Phase.PRE_PREPARE, 0, 3, batch.digest(TestSignatures.CONTEXT), 1);
        fresh.deliver(new Flight(1, 2, new PrePrepare(statement, batch)));
        fresh.settle();

        assertThat(fresh.sent).noneMatch(f -> f.matches(Phase.PREPARE));
    }

    private void restartBackups() {
        for (TestMember backup : group.all.subList(1, 4)) {
            backup.crash();
            backup.start();
        }
        group.pass(10);
    }

    @Test
    void F03_lateTimesFirstAndEarlyOnesAfterwardsAreNoWayRound() {
        long start = reached();
        group.pass(1_000);
        // Not accepted yet: after slot 3 with its early time, the time would jump by a second with slot 4.
        propose(4, start + SECOND);
        assertThat(group.sent)
                .noneMatch(f ->
                        f.from() > 1 && f.matches(Phase.PREPARE) && f.message().index() == 4);
        propose(3, start);

        assertThat(reached()).isEqualTo(start);
        group.pass(600);
        assertThat(reached()).isEqualTo(start + SECOND);
    }

    @Test
    void F03_aPrimaryThatKeepsTheTimeWhereItIsIsReplaced() {
        long start = reached();
        List<TestMember> backups = group.all.subList(1, 4);
        group.pass(1_000);
        backups.forEach(m -> m.step(new Event.Due(start + SECOND / 2)));
        for (int slot = 3; slot <= 6; slot++) {
            propose(slot, start);
            assertThat(group.member(2).executed()).isEqualTo(slot);
            group.pass(510);
        }

        assertThat(backups).allSatisfy(m -> assertThat(m.view()).isEqualTo(1));
    }

    /** Each late proposal lowers what the backups accept, so a correct primary cannot make up for the lost time. */
    @Test
    void busyBackupsDoNotDemandTheTimeThatTheirQueuesHaveCost() {
        long start = reached();
        List<TestMember> backups = group.all.subList(1, 4);
        Bundle request = TestMember.request(2);
        backups.forEach(m -> m.step(new Event.BundlePending(request)));
        for (int second = 1; second <= 6; second++) {
            for (int tick = 0; tick < 10; tick++) {
                group.now += SECOND / 10 - PrimaryMonitor.TICK_NANOS;
                group.pass(10);
            }
            propose(2 + second, start + second * SECOND / 2, second == 6 ? List.of(request) : List.of());
        }
        assertThat(reached()).isEqualTo(start + 3 * SECOND);

        backups.forEach(m -> m.step(new Event.Due(start + 5 * SECOND + SECOND / 2)));
        group.pass(2_500);

        assertThat(backups).allSatisfy(m -> assertThat(m.view()).isZero());
        group.pass(2_200);
        assertThat(backups).as("the deadline itself still counts").allSatisfy(m -> assertThat(m.view())
                .isEqualTo(1));
    }

    /** In an idle group nothing else would end its view, and no later change could remove it. */
    @Test
    void aPrimaryThatWithholdsTheFirstBatchOfAnEpochIsReplaced() {
        List<TestMember> backups = group.all.subList(1, 4);
        group.member(1).down = false;

        backups.forEach(m -> m.step(new Event.Due(0)));
        group.pass(3_000);

        assertThat(backups).allSatisfy(m -> assertThat(m.view()).isPositive());
    }

    /** Each may have a megabyte, and an honest primary has only four slots open. */
    @Test
    void X2_aBackupStoresOnlyFewProposalsWhoseTurnHasNotCome() {
        long start = reached();
        for (int slot = 62; slot >= 3; slot--) {
            propose(slot, start);
        }
        // Two slots were executed before. A backup keeps twice as many as a correct primary may have open.
        assertThat(group.member(2).executed()).isEqualTo(2L + 2 * Overlap.MOST);
    }

    private void propose(int slot, long nanos) {
        propose(slot, nanos, List.of());
    }

    private void propose(int slot, long nanos, List<Bundle> bundles) {
        Batch batch = Batch.of(slot, nanos, TestMember.DATE, bundles);
        Statement statement =
                TestSignatures.signed(Phase.PRE_PREPARE, 0, slot, batch.digest(TestSignatures.CONTEXT), 1);
        for (int backup = 2; backup <= 4; backup++) {
            group.deliver(new Flight(1, backup, new PrePrepare(statement, batch)));
        }
        group.settle();
    }

    /** The latest cluster time that was executed. */
    private long reached() {
        return group.member(2).applied.stream()
                .mapToLong(Batch::proposedNanos)
                .max()
                .orElseThrow();
    }
}
