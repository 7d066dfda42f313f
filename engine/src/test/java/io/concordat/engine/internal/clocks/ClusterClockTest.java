package io.concordat.engine.internal.clocks;

import static io.concordat.config.internal.FaultModel.BYZANTINE;
import static io.concordat.config.internal.FaultModel.CRASH;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.internal.BatchDate;
import io.concordat.config.internal.FaultModel;
import io.concordat.engine.internal.clocks.ClusterClock.Basis;
import io.concordat.engine.internal.clocks.ClusterClock.Standing;
import io.concordat.protocol.Dates;
import io.concordat.runtime.HostRuntime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The clock of node 1. */
class ClusterClockTest {
    private static final long HOUR = 3_600_000;
    private static final long YEAR = 365 * 24 * HOUR;
    private static final List<Integer> THREE = List.of(1, 2, 3);
    private static final List<Integer> FOUR = List.of(1, 2, 3, 4);

    private long right = 1_800_000_000_000L;
    private long monotonic = -77_000;
    private long ownError;

    private final Clock own = new Clock() {
        @Override
        public long monotonicNanos() {
            return monotonic * 1_000_000;
        }

        @Override
        public long wallMillis() {
            return right + ownError;
        }
    };
    private ClusterClock clock = new ClusterClock(1, own);

    private void restartWith(long error) {
        ownError = error;
        clock = new ClusterClock(1, own);
    }

    private void pass(long millis) {
        right += millis;
        monotonic += millis;
    }

    private void hear(int node, long error) {
        clock.answered(node, monotonic, right + error, BatchDate.NONE);
    }

    private void hearSlowly(int node, long there, long back) {
        long askedAt = monotonic;
        pass(there);
        long wall = right;
        pass(back);
        clock.answered(node, askedAt, wall, BatchDate.NONE);
    }

    private long raftError() {
        return clock.dates(THREE, CRASH).present() - right;
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR, -2 * HOUR, 0})
    void twoRightClocksOutvoteTheOwnOne(long error) {
        restartWith(error);
        hear(2, 0);
        hear(3, 0);
        pass(900);

        assertThat(raftError()).isZero();
        assertThat(clock.review(THREE, CRASH)).isEqualTo(new Standing(Basis.AGREEING_MAJORITY, -error));
    }

    @Test
    void aNodeHasNoDateUntilItHasHeardAMajorityOfTheVoters() {
        hear(9, 0);
        assertThat(clock.dates(THREE, CRASH)).isNull();
        hear(2, 0);
        assertThat(clock.dates(THREE, CRASH)).isEqualTo(Dates.exactly(right));
        assertThat(clock.dates(FOUR, BYZANTINE)).isNull();
        assertThat(clock.dates(List.of(1), CRASH)).isEqualTo(Dates.exactly(right));
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR, -2 * HOUR})
    void withoutAnAgreeingMajorityTheLastAgreedDateGoesOn(long error) {
        hear(2, 0);
        hear(3, 0);
        clock.review(THREE, CRASH);
        ownError = error;

        for (int second = 0; second < 60; second++) {
            pass(1_000);
            clock.review(THREE, CRASH);
            // A jump ahead may have been a suspension, after which only a voter's word helps.
            clock.answered(2, monotonic, right, error > 0 ? right : BatchDate.NONE);
            clock.review(THREE, CRASH);
            assertThat(raftError()).isZero();
        }
        assertThat(clock.review(THREE, CRASH).basis()).isEqualTo(Basis.LAST_AGREED_DATE);
    }

    @Test
    void aRestartedNodeHasNoDateUnlessAVoterHasAnAgreedOne() {
        restartWith(-HOUR);
        hear(2, 0);
        assertThat(clock.review(THREE, CRASH))
                .as("either clock may be the wrong one")
                .isEqualTo(new Standing(Basis.NO_DATE, 0));
        assertThat(clock.dates(THREE, CRASH)).isNull();
        assertThat(clock.datesOrNone(THREE, CRASH)).isEqualTo(GroupClock.UNDATED);
        assertThat(clock.agreedMillis()).isEqualTo(BatchDate.NONE);

        clock.answered(9, monotonic, right, right);
        assertThat(clock.review(THREE, CRASH).basis())
                .as("after a learner's word")
                .isEqualTo(Basis.NO_DATE);

        clock.answered(2, monotonic, right, right);
        assertThat(clock.review(THREE, CRASH)).isEqualTo(new Standing(Basis.LAST_AGREED_DATE, HOUR));
        assertThat(raftError()).isZero();
    }

    @Test
    void whereABatchNeedsADateTheEarliestClockThatTheLogAllowsStandsIn() {
        restartWith(YEAR);
        hear(2, 0);
        assertThat(clock.datesOrGuess(THREE, CRASH).present()).isEqualTo(right);

        restartWith(-HOUR);
        hear(2, 0);
        assertThat(clock.datesOrGuess(THREE, CRASH).present()).isEqualTo(right - HOUR);
        clock.logged(right - 1_000);
        assertThat(clock.datesOrGuess(THREE, CRASH).present()).isEqualTo(right);
    }

    /** The own clock is wrong, a date is agreed, and node 3 has stopped since. */
    private void agreeAndLoseNodeThree(List<Integer> voters, FaultModel faults, long error) {
        restartWith(error);
        voters.stream().skip(1).forEach(node -> hear(node, 0));
        for (int second = 0; second < 15; second++) {
            clock.review(voters, faults);
            pass(1_000);
            voters.stream().filter(node -> node != 1 && node != 3).forEach(node -> hear(node, 0));
        }
    }

    private void hearAfterPause(int node, long pause, List<Integer> voters, FaultModel faults) {
        long askedAt = monotonic;
        for (long paused = 0; paused < pause; paused += 1_000) {
            pass(1_000);
            voters.stream().filter(other -> other > 3).forEach(other -> hear(other, 0));
            clock.review(voters, faults);
        }
        clock.answered(node, askedAt, right, BatchDate.NONE);
        clock.review(voters, faults);
    }

    @ParameterizedTest
    @ValueSource(longs = {9_000, 22_000, 40_000})
    void aLateAnswerConfirmsNoWrongClock(long pause) {
        agreeAndLoseNodeThree(THREE, CRASH, pause - 2_000);

        hearAfterPause(2, pause, THREE, CRASH);
        assertThat(clock.agreedMillis()).isEqualTo(right);
        assertThat(clock.datesOrNone(THREE, CRASH).present()).isIn(right, BatchDate.NONE);

        hear(2, 0);
        assertThat(raftError()).isZero();
    }

    @Test
    void aLateAnswerDoesNotMoveTheDateOfAPrimaryTowardsItsClock() {
        agreeAndLoseNodeThree(FOUR, BYZANTINE, 20_000);

        hearAfterPause(2, 22_000, FOUR, BYZANTINE);

        assertThat(clock.dates(FOUR, BYZANTINE).present()).isEqualTo(right);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 9})
    void aWordThatNoClockShowsChangesNoKnownDate(int node) {
        agreeAndLoseNodeThree(THREE, CRASH, 20_000);

        clock.answered(node, monotonic, right, right + YEAR);
        clock.review(THREE, CRASH);

        assertThat(raftError()).isZero();
    }

    @Test
    void aWordThatTheLogRefutesIsNotTaken() {
        clock.logged(right - 1_000);
        clock.answered(2, monotonic, right - HOUR, right - HOUR);

        assertThat(clock.review(THREE, CRASH).basis()).isEqualTo(Basis.NO_DATE);
    }

    @Test
    void aSuspensionDiscardsTheAgreedDateEvenIfAWrongClockStillShowsIt() {
        hear(2, 0);
        clock.review(THREE, CRASH);
        pass(1_000);
        right += HOUR;
        clock.review(THREE, CRASH);

        hear(2, -HOUR);

        assertThat(clock.review(THREE, CRASH).basis()).isEqualTo(Basis.NO_DATE);
    }

    @Test
    void aDateThatSlewingHasMovedAwayFromAllClocksGivesWayToAVotersWord() {
        agreeAndLoseNodeThree(THREE, CRASH, HOUR);

        for (int second = 0; second < 600; second++) {
            right += 83;
            ownError -= 83;
            pass(917);
            clock.answered(2, monotonic, right, right);
            clock.review(THREE, CRASH);
            Dates dates = clock.dates(THREE, CRASH);
            assertThat(dates == null ? 0 : dates.present() - right).isBetween(-5_000L, 0L);
        }
        assertThat(clock.dates(THREE, CRASH)).isNotNull();
    }

    @Test
    void afterASuspensionTheOldReadingsGiveNoDate() {
        List<String> asked = new ArrayList<>();
        clock.askWith(() -> asked.add("all"));
        hear(2, 0);
        hear(3, 0);
        long before = monotonic;
        pass(10);
        right += HOUR;

        assertThat(clock.dates(THREE, CRASH)).isNull();
        assertThat(asked).hasSize(1);
        clock.answered(2, before, right - HOUR, BatchDate.NONE);
        assertThat(clock.dates(THREE, CRASH))
                .as("after an answer that has waited")
                .isNull();
        hear(2, 0);
        assertThat(raftError()).isZero();
    }

    @Test
    void twoCarriedDatesThatEachHaveAClockGiveNoDate() {
        hear(2, 0);
        clock.review(THREE, CRASH);
        // Both clocks of this node stand still.
        right += HOUR;
        ownError = -HOUR;
        pass(1_000);

        clock.answered(2, monotonic, right, right);
        assertThat(clock.review(THREE, CRASH).basis()).isEqualTo(Basis.NO_DATE);

        hear(3, 0);
        assertThat(raftError()).isZero();
    }

    @Test
    void aDisputeOutlastsTheRestartOfTheVoterThatRaisedIt() {
        hear(2, 0);
        clock.review(THREE, CRASH);
        // Both clocks of this node run fast.
        for (int second = 0; second < 100; second++) {
            pass(1_000);
            monotonic += 83;
            ownError += 83;
            clock.answered(2, monotonic, right, right);
            clock.review(THREE, CRASH);
            Dates dates = clock.dates(THREE, CRASH);
            assertThat(dates == null ? 0 : dates.present() - right).isBetween(0L, 5_000L);
        }

        hear(2, 0);
        assertThat(clock.review(THREE, CRASH).basis()).isEqualTo(Basis.NO_DATE);
        long word = clock.agreedMillis();
        long wrong = right + ownError;
        restartWith(0);
        clock.answered(2, monotonic, wrong, word);
        assertThat(clock.review(THREE, CRASH).basis()).isEqualTo(Basis.NO_DATE);

        hear(3, 0);
        assertThat(raftError()).isZero();
    }

    @Test
    void aDateThatNoOtherHostHasConfirmedForAMinuteWaitsForOne() {
        hear(2, 0);
        clock.review(THREE, CRASH);
        pass(61_000);

        hear(2, -HOUR);
        assertThat(clock.review(THREE, CRASH).basis()).isEqualTo(Basis.NO_DATE);
        assertThat(clock.agreedMillis()).isEqualTo(BatchDate.NONE);

        clock.answered(2, monotonic, right - HOUR, right);
        assertThat(clock.review(THREE, CRASH).basis()).isEqualTo(Basis.LAST_AGREED_DATE);
    }

    @Test
    void aClockThatKeepsJumpingNeitherStopsProposalsNorMisdatesThem() {
        ownError += HOUR;
        clock.review(THREE, CRASH);
        pass(1);
        hear(2, 0);
        hear(3, 0);
        for (int jump = 0; jump < 50; jump++) {
            // Every other jump is a suspension.
            right += jump % 2 * HOUR;
            ownError += (1 - jump % 2) * HOUR;
            pass(50);
            assertThat(clock.datesOrNone(THREE, CRASH)).isEqualTo(GroupClock.UNDATED);
            pass(50);
            hear(2, 0);
            hear(3, 0);
            assertThat(raftError()).isZero();
        }
    }

    @Test
    void afterASecondJumpPbftAwaitsNewReadingsAndAGuessIsNotAhead() {
        for (int jump = 0; jump < 2; jump++) {
            ownError += HOUR;
            pass(50);
            assertThat(clock.dates(FOUR, BYZANTINE)).isNull();
            Dates guess = clock.datesOrGuess(THREE, CRASH);
            assertThat(guess).isEqualTo(jump == 0 ? null : Dates.exactly(right));
            pass(50);
            List.of(2, 3, 4).forEach(node -> hear(node, 0));
            assertThat(clock.dates(FOUR, BYZANTINE).present()).isEqualTo(right);
        }
    }

    @Test
    void aSlowLinkDoesNotWidenTheRangeBesideALiar() {
        hearSlowly(2, 100, 25_000);
        hear(3, -YEAR);
        hearSlowly(4, 5_000, 100);

        assertThat(clock.dates(FOUR, BYZANTINE)).isEqualTo(Dates.exactly(right));
    }

    @Test
    void aLateAnswerKeepsThePrecisionOfAnEarlyOneButASetClockDoesNot() {
        restartWith(YEAR);
        hear(2, 0);
        hear(3, 0);
        hearSlowly(2, 0, 4_000);
        hearSlowly(3, 0, 4_000);
        assertThat(raftError()).as("without the early answers, 2 s").isBetween(-1_000L, 0L);

        hear(2, HOUR);
        hear(3, HOUR);
        assertThat(raftError()).isEqualTo(HOUR);
    }

    @Test
    void whateverFMembersClaimTheRangeLiesBetweenRightClocks() {
        Random random = new Random(1);
        long[] claims = {Long.MIN_VALUE, Long.MAX_VALUE, 0, right - YEAR, right + YEAR, right + 31_000, monotonic};
        for (int run = 0; run < 2_000; run++) {
            int f = 1 + random.nextInt(3);
            List<Integer> voters = IntStream.rangeClosed(1, 3 * f + 1 + random.nextInt(3))
                    .boxed()
                    .toList();
            restartWith(0);
            int heard = 2 * f + 1 + random.nextInt(voters.size() - 2 * f);
            for (int node = 2; node <= heard; node++) {
                hear(node, random.nextInt(2_001) - 1_000);
                if (node <= f + 1) {
                    long lie = claims[random.nextInt(claims.length)];
                    clock.answered(node, claims[random.nextInt(claims.length)], lie, lie);
                }
            }

            Dates dates = clock.dates(voters, BYZANTINE);
            assertThat(List.of(right - 1_000, dates.earliest(), dates.present(), dates.latest(), right + 1_000))
                    .isSorted();
        }
    }

    @Test
    void aClockBefore1970StillGivesADate() {
        restartWith(-right - YEAR);

        assertThat(BatchDate.isDate(clock.dates(List.of(1), CRASH).present())).isTrue();
    }

    @Test
    void aWrongClockAndALackOfAgreementAreEachLoggedOnceInTenMinutes() {
        List<String> log = new ArrayList<>();
        ClockWarnings warnings = new ClockWarnings(log::add);
        warnings.reviewed(new Standing(Basis.AGREEING_MAJORITY, 5_000), -5);
        assertThat(log).isEmpty();

        for (long now = 0; now <= 600_000; now += 1_000) {
            warnings.reviewed(new Standing(Basis.LAST_AGREED_DATE, -HOUR), now);
        }

        assertThat(log).hasSize(4);
        assertThat(log.get(0)).contains("no majority", "last one on which they agreed");
        assertThat(log.get(1)).contains("3600 s ahead of the cluster's date");
    }
}
