package io.concordat.pbft;

import static io.concordat.pbft.TestSignatures.CONTEXT;
import static io.concordat.pbft.TestSignatures.FOUR;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.pbft.Agreement.BackupState;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.PbftCore.CurrentView;
import io.concordat.pbft.PbftMessage.PrePrepare;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a backup takes what its primary proposes. View 4 is node 1's again; node 2 judges. */
class ProposalRulesTest {
    private static final long SECOND = 1_000_000_000L;

    private final SlotWindow slots = new SlotWindow(128, 64);
    private final TimeBounds time = new TimeBounds(10 * SECOND, 3, SECOND);

    @Test
    void thePrimarysProposalInTheWindowIsTaken() {
        assertThat(validate(proposal(4, 65, 1, 11 * SECOND))).isNull();
        assertThat(validate(proposal(4, 192, 1, 11 * SECOND))).isNull();
    }

    @Test
    void P12_onlyThePrimaryProposes() {
        assertThat(validate(proposal(4, 65, 3, 11 * SECOND))).isNotNull();
        assertThat(Agreement.validate(proposal(4, 65, 1, 11 * SECOND), 3, here(true, 64), time, SECOND))
                .isNotNull();
    }

    @Test
    void P13_nothingIsTakenOfAnotherViewOrBetweenViews() {
        assertThat(validate(proposal(0, 65, 1, 11 * SECOND))).isNotNull();
        assertThat(validate(proposal(8, 65, 1, 11 * SECOND))).isNotNull();
        assertThat(Agreement.validate(proposal(4, 65, 1, 11 * SECOND), 1, here(false, 64), time, SECOND))
                .isNotNull();
    }

    @Test
    void P44_noProposalAboveTheWindowIsAccepted() {
        assertThat(validate(proposal(4, 193, 1, 11 * SECOND))).isNotNull();
        assertThat(validate(proposal(4, 1L << 40, 1, 11 * SECOND))).isNotNull();
    }

    @Test
    void P45_noProposalBelowTheWindowIsAccepted() {
        assertThat(validate(proposal(4, 64, 1, 11 * SECOND))).isNotNull();
    }

    @Test
    void P41_whatTheViewsBeginningHasSettledIsNotProposedAfresh() {
        assertThat(Agreement.validate(proposal(4, 70, 1, 11 * SECOND), 1, here(true, 70), time, SECOND))
                .isNotNull();
        assertThat(Agreement.validate(proposal(4, 71, 1, 11 * SECOND), 1, here(true, 70), time, SECOND))
                .isNull();
    }

    /** Else a replica that returns drops the first proposals of a view, and gets them again too late. */
    @Test
    void aReplicaThatWasAwayTakesProposalsBeforeItHasLearnedTheTime() {
        PrePrepare later = proposal(4, 71, 1, 60 * SECOND);
        assertThat(Agreement.validate(later, 1, here(true, 70), time, SECOND)).isNull();
        assertThat(Agreement.validate(later, 1, here(true, 64), time, SECOND)).contains("not plausible");
    }

    @Test
    void whatAQuorumHasDecidedIsNotTakenOtherwiseAfterwards() {
        PrePrepare one = proposal(4, 65, 1, 11 * SECOND);
        PrePrepare other = proposal(4, 65, 1, 12 * SECOND);
        slots.at(65).decided(TestSignatures.committed(4, 65, one.statement().digest(), FOUR));

        assertThat(validate(one)).isNull();
        assertThat(validate(other)).isEqualTo("its slot is decided with another batch");
    }

    @Test
    void P59_timeNeitherGoesBackNorRunsAhead() {
        assertThat(validate(proposal(4, 65, 1, 10 * SECOND - 1))).isNotNull();
        assertThat(validate(proposal(4, 65, 1, 10 * SECOND))).isNull();
        assertThat(validate(proposal(4, 65, 1, 365L * 86_400 * SECOND))).isNotNull();
        // One second has passed here: with 1/128 and the surplus it may be 11.508 now, and 12.008 in half a second.
        assertThat(validate(proposal(4, 65, 1, 12 * SECOND + SECOND / 128))).isNull();
        assertThat(validate(proposal(4, 65, 1, 12 * SECOND + SECOND / 128 + 1))).isNotNull();
    }

    @Test
    void agreedTimeCountsWhateverTheOwnClockShows() {
        time.agreed(100 * SECOND, SECOND);
        assertThat(validate(proposal(4, 65, 1, 100 * SECOND))).isNull();
        assertThat(time.proposable(2 * SECOND)).isEqualTo(101 * SECOND);
    }

    @Test
    void betweenViewsTimeDoesNotAdvance() {
        time.viewBegan(50 * SECOND);
        assertThat(time.proposable(51 * SECOND)).isEqualTo(11 * SECOND);
    }

    @Test
    void aConfigurationIsNotProposedByThisVersion() {
        Batch batch = Batch.configuration(65, 11 * SECOND, 0, TestSignatures.members(4));
        PrePrepare message =
                new PrePrepare(TestSignatures.signed(Phase.PRE_PREPARE, 4, 65, batch.digest(CONTEXT), 1), batch);
        assertThat(validate(message)).isNotNull();
    }

    private String validate(PrePrepare message) {
        return Agreement.validate(message, message.statement().signer(), here(true, 64), time, SECOND);
    }

    private BackupState here(boolean active, long reproposed) {
        return new BackupState(new CurrentView(FOUR, 2, 4, active), slots, reproposed, 64);
    }

    private static PrePrepare proposal(long view, long index, int signer, long nanos) {
        Batch batch = Batch.of(index, nanos, TestMember.DATE, List.of());
        return new PrePrepare(
                TestSignatures.signed(Phase.PRE_PREPARE, view, index, batch.digest(CONTEXT), signer), batch);
    }
}
