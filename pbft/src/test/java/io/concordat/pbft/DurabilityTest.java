package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.Protocol.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is durable before a message is sent, and what a restart finds there. */
class DurabilityTest {
    private final TestGroup group = new TestGroup(4);

    @Test
    void P61_aViewChangeLeavesOnlyAfterItIsSynced() {
        group.member(3).diskBlocked = true;
        group.leavesAlone(3);
        assertThat(group.sent).noneMatch(f -> f.from() == 3 && f.matches(Phase.VIEW_CHANGE));
        group.member(3).diskBlocked = false;
        group.settle();
        assertThat(group.sent).anyMatch(f -> f.from() == 3 && f.matches(Phase.VIEW_CHANGE));
    }

    @Test
    void P61_theViewThatWasLeftForOutlivesARestart() {
        group.leavesAlone(3);
        group.member(3).crash();
        group.member(3).start();
        assertThat(group.member(3).view()).isEqualTo(1);
        assertThat(group.member(3).protocol.status().leader())
                .as("it has not begun")
                .isZero();
    }

    @Test
    void P61_aPrimarysFirstProposalLeavesOnlyAfterItIsOnDiskThatItProposes() {
        group.member(1).diskBlocked = true;
        group.request(1);
        group.settle();
        assertThat(group.sent).noneMatch(f -> f.message() instanceof PrePrepare);
        group.member(1).diskBlocked = false;
        group.settle();
        assertThat(group.executed()).containsOnly(2L);
    }

    /** A view change may fetch the batch from any member that has sent PREPARE for it. */
    @Test
    void P61_aPrepareLeavesOnlyWithItsBatchOnDisk() {
        PrePrepare proposal = proposal(1);
        group.lose(f -> true);
        group.deliver(new Flight(1, 3, proposal));
        group.settle();

        assertThat(group.sent).anyMatch(f -> f.from() == 3 && f.matches(Phase.PREPARE));
        assertThat(group.member(3).records())
                .filteredOn(record -> record.key().kind() == RecordKind.BODY)
                .extracting(RecordOp.Put::payload)
                .containsExactly(proposal.batch().encoded());
    }

    @Test
    void P62_aContradictingProposalIsRejectedAfterARestart() {
        group.deliver(new Flight(1, 3, proposal(1)));
        group.settle();
        assertThat(group.sent).anyMatch(f -> f.from() == 3 && f.matches(Phase.PREPARE));
        group.member(3).crash();
        group.member(3).start();
        group.sent.clear();
        group.deliver(new Flight(1, 3, proposal(2)));
        group.settle();
        assertThat(group.sent).noneMatch(f -> f.from() == 3 && f.matches(Phase.PREPARE));
        assertThat(group.member(3).suspects).hasSize(1);
    }

    @Test
    void P63_aLogThatLostItsEndHasLostVotesToo() {
        group.requests(5);
        group.member(3).tear();
        group.member(3).start();
        group.sent.clear();
        assertThat(group.member(3).protocol.status().role()).isEqualTo(Role.RECOVERY);
        group.requests(1);
        group.pass(1_000);
        assertThat(group.equal()).as("what is decided is executed").isTrue();
        assertThat(group.sent).noneMatch(f -> f.from() == 3 && f.message() instanceof PbftMessage.Signed);
    }

    @Test
    void aBatchIsWrittenOnceAndIsTheLogsOwnAfterwards() {
        group.requests(3);
        for (TestMember member : group.all) {
            List<RecordOp.Put> puts = member.writes.stream()
                    .flatMap(w -> w.ops().stream())
                    .filter(RecordOp.Put.class::isInstance)
                    .map(RecordOp.Put.class::cast)
                    .toList();
            assertThat(puts).filteredOn(p -> p.key().kind() == RecordKind.BODY).hasSize(3);
            assertThat(puts)
                    .filteredOn(p -> p.key().kind() == RecordKind.BATCH)
                    .hasSize(3)
                    .allMatch(p -> p.payload().isEmpty());
        }
    }

    /** The body of its slot is another batch, which a Byzantine primary has proposed only to this replica. */
    @Test
    void P61_anEntryNamesNoBodyButItsOwn() {
        group.deliver(new Flight(1, 3, proposal(1)));
        group.lose(f -> f.to() == 3 && f.message() instanceof PrePrepare);
        group.requests(1);
        group.pass(1_000);
        assertThat(group.executed()).containsOnly(2L);
        assertThat(group.member(3).entries())
                .extracting(e -> e.batch().encoded())
                .isEqualTo(group.member(2).entries().stream()
                        .map(e -> e.batch().encoded())
                        .toList());
    }

    /** It is durable at three others, which send it again after a power cut. */
    @Test
    void whatIsDecidedIsExecutedBeforeTheOwnDiskHasIt() {
        group.member(3).diskBlocked = true;
        group.requests(2);
        assertThat(group.executed()).containsOnly(3L);
        assertThat(group.member(3).entries()).as("only the first entry").hasSize(1);
        group.member(3).crash();
        group.member(3).diskBlocked = false;
        group.member(3).start();
        assertThat(group.member(3).applied).hasSizeLessThan(3);
        group.pass(1_000);
        assertThat(group.executed()).containsOnly(3L);
        assertThat(group.equal()).isTrue();
    }

    /** Two others and itself are a quorum. A batch on two disks only can be lost if one of them is Byzantine. */
    @Test
    void P61_theOwnCommitDecidesNothingBeforeItIsSynced() {
        group.lose(f -> f.matches(Phase.COMMIT) && f.from() == 4 && f.to() == 3);
        TestMember own = group.member(3);
        own.diskBlockedAt = w -> w.ops().stream()
                .anyMatch(o -> o instanceof RecordOp.Put put
                        && put.key().equals(PbftRecords.key(PbftRecords.preparedRecordIndex(2))));
        group.requests(1);
        assertThat(group.executed()).as("decided by all").containsOnly(2L);
        assertThat(own.applied).as("its own COMMIT is not durable yet").hasSize(1);
        own.diskBlockedAt = w -> false;
        group.settle();
        assertThat(own.applied).hasSize(2);
    }

    @Test
    void aSoleMemberExecutesOnlyWhatItsDiskHolds() {
        TestGroup alone = new TestGroup(1);
        alone.member(1).diskBlocked = true;
        alone.requests(1);
        assertThat(alone.member(1).applied).hasSize(1);
        alone.member(1).diskBlocked = false;
        alone.settle();
        assertThat(alone.member(1).applied).hasSize(2);
    }

    @Test
    void anEntryAloneIsNotUrgentAndAVoteIs() {
        group.requests(1);
        for (LogWrite write : group.member(2).writes) {
            boolean decides = write.ops().stream()
                    .anyMatch(o -> o instanceof RecordOp.Put put && put.key().kind() == RecordKind.BATCH);
            boolean promises = write.ops().stream()
                    .anyMatch(o -> o instanceof RecordOp.Put put && put.key().kind() == RecordKind.OWN_MESSAGE);
            assertThat(write.deferrable()).isEqualTo(decides && !promises);
        }
    }

    /** A proposal that is accepted later must not replace the body that the log refers to. */
    @Test
    void P61_anExecutedBatchKeepsItsBodyAfterARestart() {
        group.lose(f -> f.to() == 3 && f.message() instanceof PrePrepare);
        group.requests(2);
        group.pass(1_000);
        assertThat(group.executed()).containsOnly(3L);
        group.member(3).crash();
        group.member(3).start();
        group.loseNothing();
        int before = group.member(3).writes.size();
        Batch other = Batch.of(3, 77, TestMember.DATE, List.of());
        group.deliver(new Flight(
                1,
                3,
                new PrePrepare(
                        TestSignatures.signed(Phase.PRE_PREPARE, 0, 3, other.digest(TestSignatures.CONTEXT), 1),
                        other)));
        group.settle();
        List<LogWrite> since =
                group.member(3).writes.subList(before, group.member(3).writes.size());
        assertThat(since.stream().flatMap(w -> w.ops().stream()))
                .noneMatch(o -> o instanceof RecordOp.Put put && put.key().kind() == RecordKind.BODY);
    }

    /** A monotonic clock may be negative. */
    @Test
    void F34_aReplicaRecoversWhateverTheClockShows() {
        group.settle();
        group.now = -1_000_000_000_000L;
        group.all.forEach(TestMember::crash);
        group.all.forEach(TestMember::start);
        group.requests(3);
        group.member(3).wipe();
        group.member(3).start();
        group.pass(20_000);
        assertThat(group.member(3).protocol.status().role()).isEqualTo(Role.BACKUP);
    }

    /** Replica 3 has received both decisions and has accepted no proposal for these slots. */
    @Test
    void F18_afterARestartNoOtherBatchIsAcceptedForAnExecutedSlot() {
        group.lose(f -> f.to() == 3 && f.message() instanceof PrePrepare);
        group.requests(2);
        group.pass(1_000);
        assertThat(group.member(3).executed()).isEqualTo(3);

        proposeAfterARestart(0, 3, 1);

        assertThat(group.sent).noneMatch(f -> f.from() == 3 && f.matches(Phase.PREPARE));
    }

    /** Its view began after a checkpoint that replica 3 has not reached. */
    @Test
    void F18_afterARestartNothingIsAcceptedThatWasSettledWhenTheViewBegan() {
        group.lose(f -> f.to() == 3);
        group.requests(70);
        group.member(1).crash();
        group.lose(f -> f.to() == 3 && !f.matches(Phase.NEW_VIEW));
        group.deliver(new Flight(4, 2, TestSignatures.complaints(0, 3, 4)));
        group.deliver(new Flight(4, 3, TestSignatures.complaints(0, 3, 4)));
        group.settle();
        assertThat(group.member(3).protocol.status().leader()).isEqualTo(2);
        assertThat(group.member(3).executed()).isEqualTo(1);

        proposeAfterARestart(1, 10, 2);

        assertThat(group.sent).noneMatch(f -> f.from() == 3 && f.matches(Phase.PREPARE));
    }

    private void proposeAfterARestart(long view, long slot, int primary) {
        group.member(3).crash();
        group.member(3).start();
        group.sent.clear();
        Batch other = Batch.of(slot, 77, TestMember.DATE, List.of());
        Statement said =
                TestSignatures.signed(Phase.PRE_PREPARE, view, slot, other.digest(TestSignatures.CONTEXT), primary);
        group.deliver(new Flight(primary, 3, new PrePrepare(said, other)));
        group.settle();
    }

    /** Empty slots would move the checkpoint that it must wait for. */
    @Test
    void aRecoveringReplicaWithoutRepliesNeedsNoEmptySlots() {
        group.requests(3);
        group.member(3).wipe();
        group.member(3).start();
        group.lose(f -> f.from() + f.to() == 7);
        group.pass(60_000);
        assertThat(group.member(1).protocol.status().commitIndex())
                .as("a barrier that stays")
                .isLessThan(10);
        group.loseNothing();
        group.pass(20_000);
        assertThat(group.member(3).protocol.status().role()).isEqualTo(Role.BACKUP);
    }

    private static PrePrepare proposal(int mark) {
        Batch batch = Batch.of(2, mark, TestMember.DATE, List.of());
        return new PrePrepare(
                TestSignatures.signed(Phase.PRE_PREPARE, 0, 2, batch.digest(TestSignatures.CONTEXT), 1), batch);
    }
}
