package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.NewView;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A sender cannot tell whether a message is lost or waits in a queue. */
class RetransmissionTest {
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
        group.member(4).step(new Event.PeerConnected(2, 1, 1));
        group.pass(100);
        assertThat(group.executed()).containsOnly(2L);
    }

    @Test
    void anIdleMemberSendsABeatWithTheFirstTickAfterANewConnection() {
        group.pass(700);
        group.sent.clear();
        group.member(4).step(new Event.PeerConnected(2, 1, 1));

        group.pass(20);

        assertThat(group.sent)
                .filteredOn(flight -> flight.to() == 2 && flight.message() instanceof Beat)
                .extracting(Flight::from)
                .containsExactly(4);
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
        assertThat(group.sent).noneMatch(flight -> flight.isForward());
    }

    @Test
    void aPrimaryThatIgnoresALargeRequestIsReplaced() {
        group.lose(flight -> flight.to() == 1 && flight.isForward());
        for (int node = 2; node <= 4; node++) {
            group.member(node).step(new Event.BundlePending(bundle));
        }
        group.pass(2_100);
        assertThat(group.all).extracting(TestMember::view).containsOnly(1L);
    }

    @Test
    void P71_aCopyThatArrivesBetweenDecisionAndExecutionIsNotOrderedAgain() {
        group.all.forEach(member -> member.machineBlocked = true);
        request();
        request();
        group.pass(100);
        for (TestMember member : group.all) {
            member.machineBlocked = false;
            member.step(new Event.Applied(member.applied.size()));
        }
        group.pass(3_000);
        assertThat(group.sent).noneMatch(flight -> flight.isForward());
        assertThat(group.member(1).applied.stream().flatMap(batch -> batch.bundles().stream()))
                .hasSize(1);
    }

    @Test
    void P73_onlyThePrimaryRepeatsItsNewViewSoon() {
        group.pass(600);
        group.lose(flight -> flight.to() == 4 && flight.message() instanceof NewView);
        group.deliver(new TestGroup.Flight(4, 3, TestSignatures.complaints(0, 3, 4)));
        group.pass(3_900);
        assertThat(group.sent)
                .filteredOn(flight -> flight.to() == 4 && flight.message() instanceof NewView)
                .hasSize(3)
                .allMatch(flight -> flight.from() == 2);

        group.lose(flight -> flight.from() == 2 && flight.message() instanceof NewView);
        group.pass(400);
        assertThat(group.member(4).protocol.status().leader()).isEqualTo(2);
    }

    @Test
    void aNewConnectionGetsNoCopyOfANewViewThatStillWaitsForTheDisk() {
        group.pass(600);
        group.member(2).diskBlocked = true;
        group.deliver(new TestGroup.Flight(4, 3, TestSignatures.complaints(0, 3, 4)));
        group.member(2).step(new Event.PeerConnected(4, 1, 1));
        group.pass(700);

        group.member(2).diskBlocked = false;
        group.pass(100);

        assertThat(group.sent)
                .filteredOn(flight -> flight.to() == 4 && flight.message() instanceof NewView)
                .hasSize(1);
    }

    @Test
    void aNewViewThatLeftOnANewConnectionDoesNotCountAsLostWithTheOldOne() {
        group.pass(600);
        group.lose(flight -> flight.from() == 4 || flight.to() == 4);
        group.member(2).step(new Event.PeerConnected(4, 1, 1));
        group.deliver(new TestGroup.Flight(4, 3, TestSignatures.complaints(0, 3, 4)));
        group.pass(100);

        group.lose(flight -> flight.to() == 4);
        group.pass(700);

        assertThat(group.sent)
                .filteredOn(flight -> flight.to() == 4 && flight.message() instanceof NewView)
                .hasSize(1);
    }

    @Test
    void aNewViewThatWaitedForTheDiskIsNotLostEvenIfTheFirstBeatComesLater() {
        group.pass(600);
        group.lose(flight -> flight.from() == 4 || flight.to() == 4);
        group.member(2).diskBlocked = true;
        group.deliver(new TestGroup.Flight(4, 3, TestSignatures.complaints(0, 3, 4)));
        group.pass(100);
        group.member(2).step(new Event.PeerConnected(4, 1, 1));
        group.member(2).diskBlocked = false;
        group.pass(100);

        group.lose(flight -> flight.to() == 4);
        group.pass(600);

        assertThat(group.sent)
                .filteredOn(flight -> flight.to() == 4 && flight.message() instanceof NewView)
                .hasSize(1);
    }

    @Test
    void repeatsDoNotPileUpBehindAStalledDisk() {
        group.pass(600);
        group.member(2).diskBlocked = true;
        group.deliver(new TestGroup.Flight(4, 3, TestSignatures.complaints(0, 3, 4)));
        group.pass(2_000);
        group.member(2).step(new Event.PeerConnected(4, 1, 1));
        group.pass(1_500);

        group.member(2).diskBlocked = false;
        group.pass(100);

        assertThat(group.sent)
                .filteredOn(flight -> flight.to() == 4 && flight.message() instanceof NewView)
                .hasSize(1);
    }

    /** A cold member needs seconds for its hundreds of signatures. */
    @Test
    void afterTwoRepeatsThePrimaryWaitsLongButDoesNotGiveUp() {
        group.pass(600);
        group.lose(flight -> flight.to() == 4 && flight.message() instanceof NewView);
        group.deliver(new TestGroup.Flight(4, 3, TestSignatures.complaints(0, 3, 4)));
        group.pass(11_000);
        assertThat(group.sent)
                .filteredOn(flight -> flight.from() == 2 && flight.to() == 4 && flight.message() instanceof NewView)
                .filteredOn(flight -> flight.message().term() == 1)
                .hasSize(3);

        group.lose(flight -> flight.from() != 2 && flight.message() instanceof NewView);
        group.pass(2_000);
        assertThat(group.member(4).protocol.status().leader()).isEqualTo(2);
    }

    @Test
    void P73_aMemberThatIsFarBehindGetsNoProposalsOrVotesUntilItHasCaughtUp() {
        group.lose(flight -> flight.to() == 4);
        group.requests(130);
        group.pass(600);
        group.sent.clear();
        group.requests(2);
        assertThat(group.sent).noneMatch(flight -> flight.to() == 4);

        group.loseNothing();
        group.pass(1_500);
        group.member(3).crash();
        group.requests(1);
        assertThat(group.executed()).containsOnly(134L);
    }

    @Test
    void aProposalThatSeemsEarlyAfterALateOneWaitsInsteadOfBeingDropped() {
        group.requests(1);
        group.lose(flight -> flight.from() == 1 || flight.to() == 1);
        group.sent.clear();
        group.propose(1, 1);
        group.pass(2_000);
        group.propose(1, 2);
        group.sent.stream()
                .filter(flight -> flight.message() instanceof PrePrepare)
                .toList()
                .forEach(group::deliver);
        group.pass(2_000);
        assertThat(group.member(2).executed()).isEqualTo(4);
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
        group.member(1).step(new Event.Proposed(1, TestMember.DATE, List.of(bundle)));
        group.pass(5_000);
    }

    private void request() {
        group.member(1).step(new Event.Proposed(1, TestMember.DATE, List.of(bundle)));
        for (int node = 2; node <= 4; node++) {
            group.member(node).step(new Event.BundlePending(bundle));
        }
        group.settle();
    }

    private static boolean isLarge(TestGroup.Flight flight) {
        return flight.message().payload().stream().mapToLong(Bytes::length).sum() >= BYTES;
    }
}
