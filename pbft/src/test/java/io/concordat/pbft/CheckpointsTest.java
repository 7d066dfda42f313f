package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.bytes.Hash;
import io.concordat.pbft.Certificates.CheckpointCertificate;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.Checkpoint;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.PbftMessage.Stable;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * When a checkpoint is stable, and what is deleted then. Agreement begins after slot 1; checkpoints are at 64, 128 …
 */
class CheckpointsTest {
    private final TestGroup group = new TestGroup(4);

    @Test
    void P47_twoOfFourMakeNoCheckpointStable() {
        group.lose(f -> f.matches(Phase.CHECKPOINT) && f.from() >= 3 || f.message() instanceof Stable);
        group.requests(70);
        group.pass(600);
        assertThat(stable(1)).isEqualTo(ViewChangeRules.GENESIS);
        assertThat(stable(3)).as("has received all four").isEqualTo(64);
    }

    @Test
    void P47_checkpointsOfDifferentStatesAreNotAddedUp() {
        group.lose(f -> f.matches(Phase.CHECKPOINT) && f.from() >= 3 || f.message() instanceof Stable);
        group.requests(63);
        Hash other = CheckpointCertificate.digest(64, TestSignatures.A, TestSignatures.B, 100);
        group.deliver(new Flight(
                3,
                1,
                new Checkpoint(
                        TestSignatures.signed(Phase.CHECKPOINT, 0, 64, other, 3),
                        TestSignatures.A,
                        TestSignatures.B,
                        100)));
        group.pass(600);
        assertThat(stable(1)).isEqualTo(ViewChangeRules.GENESIS);
    }

    @Test
    void P29_aCheckpointThatIsPassedOnProvesItself() {
        group.lose(f -> f.matches(Phase.CHECKPOINT));
        group.requests(63);
        CheckpointCertificate whole = TestSignatures.checkpoint(64, TestSignatures.FOUR);
        CheckpointCertificate few = new CheckpointCertificate(
                64, whole.chain(), whole.root(), 100, whole.statements().subList(0, 2));
        group.member(1).step(new Event.Received(2, new Stable(few)));
        group.pass(600);
        assertThat(stable(1)).isEqualTo(ViewChangeRules.GENESIS);
    }

    @Test
    void P48_withoutAProofTheWindowDoesNotMove() {
        group.lose(f -> f.matches(Phase.CHECKPOINT));
        group.requests(200);
        assertThat(group.executed()).containsOnly(ViewChangeRules.GENESIS + TestSignatures.CONFIG.window());
        group.loseNothing();
        group.pass(2_000);
        assertThat(group.executed())
                .allMatch(index -> index > ViewChangeRules.GENESIS + TestSignatures.CONFIG.window());
    }

    @Test
    void P49_whatIsPreparedAboveAStableCheckpointOutlivesIt() {
        Batch prepared = preparedAboveACheckpoint();
        group.member(1).crash();
        group.pass(3_000);
        assertThat(group.all.subList(1, 4)).allSatisfy(m -> {
            assertThat(m.view()).isEqualTo(1);
            assertThat(m.applied.get(64).encoded()).isEqualTo(prepared.encoded());
        });
    }

    @Test
    void P49_recordsAboveAStableCheckpointAreKept() {
        preparedAboveACheckpoint();
        assertThat(group.all).allSatisfy(m -> assertThat(m.records())
                .extracting(r -> r.key().index())
                .contains(PbftRecords.acceptedRecordIndex(65), PbftRecords.preparedRecordIndex(65))
                .doesNotContain(PbftRecords.acceptedRecordIndex(64), PbftRecords.preparedRecordIndex(64)));
    }

    /** Slot 65 is prepared everywhere and committed nowhere, when the checkpoint at 64 becomes stable. */
    private Batch preparedAboveACheckpoint() {
        group.lose(f -> f.matches(Phase.CHECKPOINT) || f.message() instanceof Stable);
        group.requests(63);
        group.lose(f -> f.matches(Phase.CHECKPOINT)
                || f.matches(Phase.COMMIT) && f.message().term() == 0);
        group.sent.clear();
        group.requests(1);
        group.lose(f -> f.matches(Phase.COMMIT) && f.message().term() == 0);
        group.pass(1_200);
        assertThat(List.of(stable(1), stable(2), stable(3), stable(4))).containsOnly(64L);
        assertThat(group.executed()).containsOnly(64L);
        return ((PrePrepare) group.sent.stream()
                        .filter(f -> f.message() instanceof PrePrepare)
                        .findFirst()
                        .orElseThrow()
                        .message())
                .batch();
    }

    @Test
    void P50_aMemberWhoseStateIsNotTheOneThatAQuorumHasSignedReportsThatAndGoesOnVoting() {
        group.member(4).rotten = true;
        group.requests(63);
        assertThat(group.member(4).protocol.disprovedIndex()).isEqualTo(64);
        assertThat(group.member(3).protocol.disprovedIndex()).isZero();
        group.requests(400);
        assertThat(group.member(4).protocol.status().commitIndex())
                .isEqualTo(group.member(3).protocol.status().commitIndex());
    }

    /** Under a steady load, such a member never reaches the newest proof before the next one arrives. */
    @Test
    void theWindowOfAMemberThatLagsMovesWithTheProofsThatItHasReached() {
        group.lose(f -> f.to() == 4 && !f.matches(Phase.CHECKPOINT));
        group.requests(200);
        group.lose(f -> f.to() == 4
                && !(f.message() instanceof Beat)
                && !(f.message() instanceof PbftMessage.Decided && f.message().index() <= 130));
        group.pass(1_500);
        assertThat(group.member(4).executed()).isEqualTo(130);
        assertThat(stable(4)).isEqualTo(128);
    }

    /** The stable checkpoint in the last beat of {@code node}. */
    private long stable(int node) {
        return group.sent.stream()
                .filter(f -> f.from() == node && f.message() instanceof Beat)
                .map(f -> (Beat) f.message())
                .reduce((a, b) -> b)
                .orElseThrow()
                .stable();
    }
}
