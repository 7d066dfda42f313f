package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.pacing.internal.PeerAccount;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.Fetch;
import io.concordat.pbft.PbftMessage.Forward;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.Event;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What clients send to backups reaches the primary through them. Node 1 is the honest primary. */
@Tag("slow")
class PendingRequestsTest {
    private final TestGroup group = new TestGroup(4);

    @Test
    void F13_aClientThatSendsToBackupsOnlyDeposesNoPrimary() {
        group.settle();
        for (int request = 0; request < 8_000; request++) {
            Bundle bundle = TestMember.request(request);
            for (int backup = 2; backup <= 4; backup++) {
                group.member(backup).step(new Event.BundlePending(bundle));
            }
        }
        group.pass(6_000);

        assertThat(group.all).allSatisfy(m -> assertThat(m.view()).isZero());
        assertThat(agreed()).isEqualTo(8_000);
    }

    /** The accomplice has more pending than backups can forward in ten seconds. */
    @Test
    void aClientWithManyRequestsCannotCoverForAPrimaryThatIgnoresAnother() {
        group.settle();
        Bytes victim = Hash.of(Bytes.utf8("victim")).bytes();
        Bundle ignored = Bundle.close(
                new Bundle.Identity(TestSignatures.CONTEXT.cluster(), 0, Bytes.wrap(new byte[16]), victim),
                text -> Bytes.EMPTY);
        group.lose(f -> f.to() == 1
                && f.isForward()
                && ((Forward) f.message()).bundle().clientKey().equals(victim));
        for (int request = 0; request <= 1_200; request++) {
            Bundle bundle = request < 1_200 ? large(request, 5_000) : ignored;
            group.all.subList(1, 4).forEach(backup -> backup.step(new Event.BundlePending(bundle)));
        }
        group.pass(3_000);

        assertThat(group.member(2).view()).isEqualTo(1);
    }

    /** With its certificate it might not fit a frame, and a replica that has missed it could never catch up. */
    @Test
    void aProposalAboveTheLimitOfABatchIsRejected() {
        Batch batch = Batch.of(
                2,
                1,
                TestMember.DATE,
                IntStream.range(0, 5).mapToObj(i -> large(i, 250_000)).toList());
        Statement statement = TestSignatures.signed(Phase.PRE_PREPARE, 0, 2, batch.digest(TestSignatures.CONTEXT), 1);

        assertThat(group.deliverForged(new Flight(1, 2, new PrePrepare(statement, batch))))
                .isFalse();
    }

    /** In a quiet group each one would be forwarded at once, and the primary drops what exceeds its allowance. */
    @Test
    void F13_largeRequestsThatReachBackupsOnlyDeposeNoPrimary() {
        group.settle();
        for (int request = 0; request < 20; request++) {
            Bundle bundle = large(request, 250_000);
            group.member(2).step(new Event.BundlePending(bundle));
            group.member(3).step(new Event.BundlePending(bundle));
        }
        group.pass(12_000);

        assertThat(group.all).allSatisfy(m -> assertThat(m.view()).isZero());
        assertThat(group.member(1).applied.stream()
                        .flatMap(b -> b.bundles().stream())
                        .distinct())
                .hasSize(20);
    }

    @Test
    void F13_oneLostMessageDoesNotMakeABackupLeave() {
        group.settle();
        group.lose(f ->
                f.isForward() && group.sent.stream().filter(s -> s.isForward()).count() == 1);
        group.member(2).step(new Event.BundlePending(TestMember.request(1)));
        group.pass(3_000);

        assertThat(group.all).allSatisfy(m -> assertThat(m.view()).isZero());
        assertThat(agreed()).isEqualTo(1);
    }

    @Test
    void F13_aPrimaryThatIgnoresForwardedRequestsIsStillReplaced() {
        group.settle();
        group.lose(f -> f.isForward());
        for (int backup = 2; backup <= 4; backup++) {
            group.member(backup).step(new Event.BundlePending(TestMember.request(1)));
        }
        group.pass(2_500);
        assertThat(group.member(2).view()).isPositive();
    }

    /** Its client asks again over a new connection and waits for the stored reply. The primary does not receive it. */
    @Test
    void F13_aRequestThatIsSentAgainAtOnceDeposesNoPrimary() {
        group.settle();
        for (int request = 1; request <= 10; request++) {
            group.request(request);
            group.settle();
            for (int backup = 2; backup <= 4; backup++) {
                group.member(backup).step(new Event.BundlePending(TestMember.request(request)));
            }
            group.pass(300);
        }
        group.pass(2_500);

        assertThat(group.all).allSatisfy(m -> assertThat(m.view()).isZero());
        assertThat(agreed()).isEqualTo(20);
    }

    /** After a restart the slot has no certificate in the window, and the COMMITs of the new view are dropped. */
    @Test
    void aRepeatIsForwardedAlthoughANewViewHasProposedItsExecutedSlotAgain() {
        group.request(1);
        group.pass(100);
        group.member(3).crash();
        group.member(3).start();
        group.pass(100);
        for (int node = 1; node <= 4; node++) {
            group.deliver(new Flight(node == 1 ? 2 : 1, node, TestSignatures.complaints(0, 3, 4)));
        }
        group.pass(500);
        assertThat(group.member(3).view()).isEqualTo(1);

        group.member(3).step(new Event.BundlePending(TestMember.request(1)));
        group.pass(1_500);

        assertThat(agreed()).isEqualTo(2);
    }

    /** The host of a primary proposes only what clients still wait for, and no other replica has this request. */
    @Test
    void F13_aNewPrimaryStaysWhenOneOfItsClientsHasGivenUp() {
        group.settle();
        group.member(1).crash();
        group.member(2).step(new Event.BundlePending(TestMember.request(2)));
        group.member(3).step(new Event.BundlePending(TestMember.request(1)));
        group.member(4).step(new Event.BundlePending(TestMember.request(1)));
        group.pass(8_000);

        assertThat(group.member(2).view()).isEqualTo(1);
        assertThat(group.member(2).applied.stream().flatMap(b -> b.bundles().stream()))
                .hasSize(1);
    }

    @Test
    void F24_whatWasJustExecutedIsNotAgreedOnAgain() {
        group.settle();
        group.request(1);
        group.settle();
        for (int i = 0; i < 100; i++) {
            group.member(1).step(new Event.Received(4, new Forward(TestMember.request(1), 2)));
            group.settle();
        }
        group.pass(50);
        assertThat(group.executed()).containsOnly(2L);
    }

    /** A replica has every old bundle in its log. */
    @Test
    void F24_oneReplicaGetsAnAllowanceAndNoMore() {
        group.settle();
        int size = TestMember.request(0).encoded().length();
        int sent = (int) (3 * ForwardFilter.MAX_BYTES / size);
        for (int request = 0; request < sent; request++) {
            group.member(1).step(new Event.Received(4, new Forward(TestMember.request(request), 2)));
        }
        group.pass(100);
        group.member(1).step(new Event.Received(3, new Forward(TestMember.request(sent), 2)));
        group.pass(100);

        assertThat(agreed() * size).isBetween(ForwardFilter.MAX_BYTES, ForwardFilter.MAX_BYTES + 3L * size);
        assertThat(group.member(1).applied.stream()
                        .flatMap(b -> b.bundles().stream())
                        .map(Bundle::digest))
                .contains(TestMember.request(sent).digest());
    }

    /** With a round trip of 300 ms an agreement takes longer than a backup waits before it forwards. */
    @Test
    void F10_whatIsUnderAgreementIsNotProposedAgainWhenABackupForwardsIt() {
        group.settle();
        group.request(1);
        group.member(1).step(new Event.Received(2, new Forward(TestMember.request(1), 2)));
        group.member(1).step(new Event.Tick());
        group.settle();
        group.pass(100);

        assertThat(agreed()).isEqualTo(1);
    }

    /** The client has sent these commands again in another bundle, and has their results. */
    @Test
    void aBackupStopsWaitingForCommandsThatTheirClientHasAcknowledged() {
        group.settle();
        group.member(2).step(new Event.BundlePending(command(1, 5, 0)));
        group.member(1).step(new Event.Proposed(1, TestMember.DATE, List.of(command(1, 6, 5))));
        group.pass(3_000);

        assertThat(group.sent).noneMatch(TestGroup.Flight::isForward);
    }

    @Test
    void anAcknowledgementEndsNoWaitForLaterCommandsOrForAnotherSession() {
        group.settle();
        group.member(2).step(new Event.BundlePending(command(1, 6, 0)));
        group.member(2).step(new Event.BundlePending(command(2, 5, 0)));
        group.member(1).step(new Event.Proposed(1, TestMember.DATE, List.of(command(1, 7, 5))));
        group.pass(3_000);

        assertThat(group.sent).filteredOn(TestGroup.Flight::isForward).hasSize(2);
    }

    private static Bundle command(int session, long number, long acknowledged) {
        Bundle named = TestMember.request(session);
        return Bundle.commands(
                new Bundle.Identity(named.cluster(), 0, named.session(), named.clientKey()),
                number,
                List.of(Bytes.EMPTY),
                acknowledged,
                0,
                text -> Bytes.EMPTY);
    }

    @Test
    void aLateForwardIsOrderedAgainOnlyIfItsSenderHadExecutedTheRequest() {
        group.settle();
        group.request(1);
        group.settle();
        long slot = group.member(1).executed();
        group.pass(1_000);

        group.member(1).step(new Event.Received(2, new Forward(TestMember.request(1), slot)));
        group.pass(100);
        assertThat(agreed()).isEqualTo(1);

        group.member(1).step(new Event.Received(2, new Forward(TestMember.request(1), slot + 1)));
        group.pass(100);
        assertThat(agreed()).isEqualTo(2);
    }

    @Test
    void aBackupStoresNoForwards() {
        group.settle();
        group.member(2).step(new Event.Received(4, new Forward(TestMember.request(1), 2)));

        assertThat(group.member(2).forwards).isEmpty();
    }

    @Test
    void aRoundHasOneBatchOfAKeyWhoseSessionsTakeTurns() {
        group.pass(600);
        group.member(2).protocol.fullBatch(3, Long.MAX_VALUE);
        for (int number = 1; number <= 10; number++) {
            group.member(2).step(new Event.BundlePending(command(1, number, 0)));
        }
        group.member(2).step(new Event.BundlePending(command(2, 77, 0)));
        group.pass(700);

        assertThat(forwardedNumbers()).containsExactly(1L, 77L, 2L);
    }

    @Test
    void requestsAboveTheLimitOfARoundAreWatchedOneByOneAndInTurns() {
        group.pass(600);
        group.member(2).protocol.fullBatch(1, 1);
        List.of(command(1, 1, 0), command(1, 2, 0), command(2, 77, 0))
                .forEach(bundle -> group.member(2).step(new Event.BundlePending(bundle)));
        group.pass(2_000);

        assertThat(forwardedNumbers()).containsExactly(1L, 77L, 2L);
    }

    private List<Long> forwardedNumbers() {
        return group.sent.stream()
                .filter(Flight::isForward)
                .map(flight -> ((Forward) flight.message()).bundle().firstNumber())
                .toList();
    }

    @Test
    void F35_smallQuestionsDoNotBringLongAnswersWithoutEnd() {
        group.settle();
        // Larger ones are repeated only after a pause.
        Bundle large = large(0, 7_000);
        group.lose(f -> f.matches(Phase.COMMIT));
        group.member(1).step(new Event.Proposed(1, TestMember.DATE, List.of(large)));
        group.settle();
        Hash digest = group.sent.stream()
                .filter(f -> f.matches(Phase.PRE_PREPARE))
                .map(f -> ((PrePrepare) f.message()).statement().digest())
                .findFirst()
                .orElseThrow();
        group.sent.clear();
        for (int i = 0; i < 10_000; i++) {
            group.member(1).step(new Event.Received(4, new Fetch(2, digest)));
        }

        assertThat(group.sent).hasSizeBetween(1, (int) (PeerAccount.ANSWERS_PER_SECOND / 7_000) + 1);
    }

    /** Node 4 is Byzantine: its beats say that it lacks all open slots. */
    @Test
    void F35_beatsDoNotBringRepeatedProposalsWithoutEnd() {
        group.settle();
        group.member(4).crash();
        group.lose(f -> f.matches(Phase.COMMIT));
        for (int slot = 0; slot < 4; slot++) {
            List<Bundle> four = IntStream.range(4 * slot, 4 * slot + 4)
                    .mapToObj(number -> large(number, 250_000))
                    .toList();
            group.member(1).step(new Event.Proposed(slot, TestMember.DATE, four));
            group.settle();
        }
        group.sent.clear();
        for (int beat = 0; beat < 40; beat++) {
            group.pass(50);
            group.member(1).step(new Event.Received(4, new Beat(0, 1, 1, true, false, false, false, 0)));
        }

        long bytes = group.sent.stream()
                .filter(f -> f.from() == 1 && f.to() == 4)
                .flatMap(f -> f.message().payload().stream())
                .mapToLong(Bytes::length)
                .sum();
        assertThat(bytes).as("one copy of each").isBetween(4_000_000L, 4_100_000L);
    }

    private static Bundle large(int number, int bytes) {
        Bytes session = new ByteWriter(16).u64(0).u64(number).toBytes();
        return Bundle.commands(
                new Bundle.Identity(TestSignatures.CONTEXT.cluster(), 0, session, Hash.ZERO.bytes()),
                1,
                List.of(Bytes.wrap(new byte[bytes])),
                0,
                0,
                text -> Bytes.EMPTY);
    }

    /** Bundles in all batches. */
    private long agreed() {
        return group.member(1).applied.stream()
                .mapToLong(b -> b.bundles().size())
                .sum();
    }
}
