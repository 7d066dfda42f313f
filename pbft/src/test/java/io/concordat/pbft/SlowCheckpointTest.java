package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.protocol.Event;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The window is used up, because all replicas still hash the state of a checkpoint. */
@Tag("slow")
class SlowCheckpointTest {
    private final TestGroup group = new TestGroup(4);

    @BeforeEach
    void fillTheWindowAndAskForMore() {
        group.all.forEach(member -> member.unfinishedHashes = new ArrayList<>());
        for (int slot = 0; slot < 1_000 && group.member(1).protocol.proposable(); slot++) {
            group.requests(1);
        }
        assertThat(group.member(1).protocol.proposable()).isFalse();
        for (int backup = 2; backup <= 4; backup++) {
            group.member(backup).step(new Event.BundlePending(TestMember.request(9_999)));
        }
    }

    @Test
    void thePrimaryStaysAndOrdersTheRequestWhenTheHashesAreReady() {
        long before = group.member(2).protocol.status().commitIndex();
        group.pass(8_000);
        group.all.forEach(TestMember::finishHashes);
        group.pass(3_000);
        assertThat(group.all).allSatisfy(member -> assertThat(member.view()).isZero());
        assertThat(group.member(2).protocol.status().commitIndex()).isEqualTo(before + 1);
    }

    @Test
    void aBackupThatHashesFasterThanTheOthersStaysInTheView() {
        group.member(2).finishHashes();
        group.pass(4_000);
        List.of(1, 3, 4).forEach(node -> group.member(node).finishHashes());
        group.pass(3_000);
        assertThat(group.all).extracting(TestMember::view).containsOnly(0L);
    }

    @Test
    void twoBackupsThatHashFasterThanTheOthersKeepThePrimary() {
        List.of(2, 3).forEach(node -> group.member(node).finishHashes());
        group.pass(4_000);
        List.of(1, 4).forEach(node -> group.member(node).finishHashes());
        group.pass(3_000);
        assertThat(group.all).extracting(TestMember::view).containsOnly(0L);
    }

    @Test
    void aProposalThatArrivesBeforeTheWindowHasMovedIsRepeated() {
        long before = group.member(2).executed();
        group.pass(4_000);
        group.lose(flight -> flight.to() != 1
                && (flight.message() instanceof PbftMessage.Checkpoint
                        || flight.message() instanceof PbftMessage.Stable));
        group.all.forEach(TestMember::finishHashes);
        group.pass(100);
        group.loseNothing();
        group.pass(3_000);
        assertThat(group.all).extracting(TestMember::view).containsOnly(0L);
        assertThat(group.executed()).containsOnly(before + 1);
    }

    @Test
    void aPrimaryThatDiesDuringTheHashIsReplacedAtOnce() {
        group.pass(1_000);
        group.member(1).crash();
        group.all.forEach(member -> member.step(new Event.PeerUnreachable(1, true)));
        group.pass(200);
        assertThat(group.member(2).protocol.status().leader()).isEqualTo(2);
        group.pass(6_000);
        assertThat(group.member(3).view()).isOne();
    }

    @Test
    void theWaitIsNotExcusedForEver() {
        group.pass(32_100);
        assertThat(group.member(2).view()).isPositive();
    }
}
