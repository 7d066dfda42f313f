package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.pbft.PbftMessage.Forward;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.protocol.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A sender cannot tell whether a large message is lost or waits in a queue. */
class LargeCopiesTest {
    private static final int BYTES = 200_000;

    private final TestGroup group = new TestGroup(4);
    private final Bundle bundle = Bundle.commands(
            new Bundle.Identity(TestSignatures.CONTEXT.cluster(), 0, Bytes.wrap(new byte[16]), Hash.ZERO.bytes()),
            1,
            List.of(Bytes.wrap(new byte[BYTES])),
            0,
            0,
            text -> Bytes.EMPTY);

    @Test
    void aBackupWhoseBatchDoesNotArriveGetsFewCopies() {
        proposeWithoutTheFourth();
        assertThat(group.sent.stream().filter(flight -> flight.to() == 4 && isLarge(flight)))
                .hasSizeBetween(3, 7);

        group.loseNothing();
        group.pass(9_000);
        assertThat(group.executed()).containsOnly(2L);
    }

    @Test
    void aNewConnectionGetsACopyAtOnce() {
        proposeWithoutTheFourth();
        group.loseNothing();
        group.member(2).step(new Event.PeerConnected(4, 1, 1));
        group.pass(300);
        assertThat(group.executed()).containsOnly(2L);
    }

    @Test
    void oneLostProposalEndsNoViewAlthoughItsReceiverIsNeeded() {
        group.member(3).crash();
        group.lose(flight -> flight.to() == 4 && flight.message() instanceof PrePrepare);
        request();
        group.loseNothing();
        group.pass(5_000);
        assertThat(group.executed()).containsOnly(2L);
        assertThat(group.all).extracting(TestMember::view).containsOnly(0L);
    }

    @Test
    void aRequestIsNotForwardedToThePrimaryThatHasProposedIt() {
        group.lose(flight -> flight.message() instanceof Vote);
        request();
        group.pass(1_500);
        assertThat(group.sent).noneMatch(flight -> flight.message() instanceof Forward);
    }

    @Test
    void aPrimaryThatIgnoresALargeRequestIsReplaced() {
        group.lose(flight -> flight.to() == 1 && flight.message() instanceof Forward);
        for (int node = 2; node <= 4; node++) {
            group.member(node).step(new Event.BundlePending(bundle));
        }
        group.pass(2_100);
        assertThat(group.all).extracting(TestMember::view).containsOnly(1L);
    }

    @Test
    void copiesThatArriveLongAfterTheExecutionAreNotOrderedAgain() {
        request();
        group.pass(3_000);
        for (int node = 2; node <= 4; node++) {
            group.deliver(new TestGroup.Flight(node, 1, new Forward(bundle)));
            group.pass(500);
        }
        assertThat(group.executed()).containsOnly(2L);
    }

    @Test
    void aClientThatAsksOnlyTheBackupsAgainIsServedInTheSameView() {
        request();
        for (long executed = 3; executed <= 5; executed++) {
            group.pass(500);
            for (int node = 2; node <= 4; node++) {
                group.member(node).step(new Event.BundlePending(bundle));
            }
            group.pass(1_200);
            assertThat(group.executed()).containsOnly(executed);
        }
        assertThat(group.all).extracting(TestMember::view).containsOnly(0L);
    }

    private void proposeWithoutTheFourth() {
        group.lose(flight -> flight.to() == 4 && isLarge(flight));
        group.member(1).step(new Event.Proposed(1, 0, List.of(bundle)));
        group.pass(5_000);
    }

    private void request() {
        group.member(1).step(new Event.Proposed(1, 0, List.of(bundle)));
        for (int node = 2; node <= 4; node++) {
            group.member(node).step(new Event.BundlePending(bundle));
        }
        group.settle();
    }

    private static boolean isLarge(TestGroup.Flight flight) {
        return flight.message().payload().stream().mapToLong(Bytes::length).sum() >= BYTES;
    }
}
