package io.concordat.pbft;

import static io.concordat.pbft.TestSignatures.A;
import static io.concordat.pbft.TestSignatures.B;
import static io.concordat.pbft.TestSignatures.FOUR;
import static io.concordat.pbft.TestSignatures.signed;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.pbft.Certificates.CheckpointCertificate;
import io.concordat.pbft.Certificates.CommitCertificate;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.PreparedCertificate;
import io.concordat.pbft.Certificates.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is a proof, and every way of not being one. */
class CertificatesTest {
    private static final Statement PROPOSAL = signed(Phase.PRE_PREPARE, 0, 7, A, 1);

    @ParameterizedTest
    @CsvSource({"1,0,1,1", "4,1,3,2", "7,2,5,3", "10,3,7,4", "5,1,4,2", "6,1,4,2"})
    void quorumsShareACorrectMember(int n, int faults, int quorum, int oneCorrect) {
        Quorums quorums = Quorums.of(
                TestSignatures.members(n), IntStream.rangeClosed(1, n).boxed().toList());
        assertThat(quorums.faults()).isEqualTo(faults);
        assertThat(quorums.quorum()).isEqualTo(quorum);
        assertThat(quorums.oneCorrect()).isEqualTo(oneCorrect);
        assertThat(2 * quorums.quorum() - n).isGreaterThan(faults);
        assertThat(quorums.quorum()).isLessThanOrEqualTo(n - faults);
    }

    @Test
    void P40_primariesGoRoundInAnyView() {
        Quorums seven = Quorums.of(
                TestSignatures.members(7), IntStream.rangeClosed(1, 7).boxed().toList());
        for (long view : new long[] {0, 6, 7, 1L << 31, 1L << 40, Statement.MAX}) {
            assertThat(seven.primary(view)).as("view %d", view).isEqualTo(1 + (int) (view % 7));
            assertThat(seven.primary(view + 1)).as("view %d", view + 1).isEqualTo(1 + (int) ((view + 1) % 7));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 7})
    void aQuorumOfAcceptancesIsAProof(int n) {
        Quorums quorums = Quorums.of(
                TestSignatures.members(n), IntStream.rangeClosed(1, n).boxed().toList());
        assertThat(Certificates.validate(TestSignatures.prepared(3, 7, A, quorums), quorums))
                .isNull();
        assertThat(Certificates.validate(TestSignatures.committed(3, 7, A, quorums), quorums))
                .isNull();
        assertThat(Certificates.validate(TestSignatures.checkpoint(64, quorums), quorums))
                .isNull();
    }

    @Test
    void P02_preparesForAnotherDigestProveNothing() {
        refused(PROPOSAL, signed(Phase.PREPARE, 0, 7, A, 2), signed(Phase.PREPARE, 0, 7, B, 3));
    }

    @Test
    void P03_preparesOfAnotherViewProveNothing() {
        refused(PROPOSAL, signed(Phase.PREPARE, 0, 7, A, 2), signed(Phase.PREPARE, 4, 7, A, 3));
    }

    @Test
    void P04_noMemberIsCountedTwice() {
        refused(PROPOSAL, signed(Phase.PREPARE, 0, 7, A, 2), signed(Phase.PREPARE, 0, 7, A, 2));
    }

    @Test
    void P05_aPrimaryDoesNotPrepareItsOwnProposal() {
        refused(PROPOSAL, signed(Phase.PREPARE, 0, 7, A, 1), signed(Phase.PREPARE, 0, 7, A, 2));
    }

    @Test
    void P06_onePrepareTooFewIsNoProof() {
        refused(PROPOSAL, signed(Phase.PREPARE, 0, 7, A, 2));
    }

    @Test
    void P09_onlyMembersCount() {
        refused(PROPOSAL, signed(Phase.PREPARE, 0, 7, A, 2), signed(Phase.PREPARE, 0, 7, A, 5));
    }

    @Test
    void P17_aVoteOfAnotherPhaseIsNoPrepare() {
        refused(PROPOSAL, signed(Phase.PREPARE, 0, 7, A, 2), signed(Phase.COMMIT, 0, 7, A, 3));
    }

    @Test
    void P28_onlyTheViewsPrimaryProposes() {
        refused(
                signed(Phase.PRE_PREPARE, 0, 7, A, 2),
                signed(Phase.PREPARE, 0, 7, A, 3),
                signed(Phase.PREPARE, 0, 7, A, 4));
    }

    @Test
    void moreThanAQuorumIsNotTheProofThatAllMake() {
        refused(
                PROPOSAL,
                signed(Phase.PREPARE, 0, 7, A, 2),
                signed(Phase.PREPARE, 0, 7, A, 3),
                signed(Phase.PREPARE, 0, 7, A, 4));
    }

    @Test
    void P07_commitsForDifferentThingsDecideNothing() {
        for (Statement odd : List.of(
                signed(Phase.COMMIT, 0, 7, B, 3), signed(Phase.COMMIT, 1, 7, A, 3), signed(Phase.COMMIT, 0, 8, A, 3))) {
            CommitCertificate mixed = new CommitCertificate(
                    List.of(signed(Phase.COMMIT, 0, 7, A, 1), signed(Phase.COMMIT, 0, 7, A, 2), odd));
            assertThat(Certificates.validate(mixed, FOUR)).isNotNull();
        }
    }

    @Test
    void P08_twoOfFourDecideNothing() {
        CommitCertificate two =
                new CommitCertificate(List.of(signed(Phase.COMMIT, 0, 7, A, 1), signed(Phase.COMMIT, 0, 7, A, 2)));
        assertThat(Certificates.validate(two, FOUR)).isNotNull();
    }

    @Test
    void P47_differentStatesAreNoCheckpoint() {
        CheckpointCertificate whole = TestSignatures.checkpoint(64, FOUR);
        List<Statement> mixed = new ArrayList<>(whole.statements());
        mixed.set(2, signed(Phase.CHECKPOINT, 0, 64, CheckpointCertificate.digest(64, A, A, 100), 3));
        assertThat(Certificates.validate(new CheckpointCertificate(64, A, B, 100, mixed), FOUR))
                .isNotNull();
        assertThat(Certificates.validate(new CheckpointCertificate(128, A, B, 100, whole.statements()), FOUR))
                .isNotNull();
    }

    private static void refused(Statement proposal, Statement... prepares) {
        assertThat(Certificates.validate(new PreparedCertificate(proposal, List.of(prepares)), FOUR))
                .isNotNull();
    }
}
