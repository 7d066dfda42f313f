package io.concordat.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.jepsen.history.HistoryEvent;
import io.concordat.jepsen.nemesis.FaultScheduler.FaultSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which operations count as affected by a fault. */
@Tag("slow")
class FaultImpactTest {
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    private final List<HistoryEvent> history = new ArrayList<>();

    private void operation(long fromMillis, long toMillis, HistoryEvent.Type end) {
        history.add(new HistoryEvent(HistoryEvent.Type.INVOKE, 0, "read", null, null, fromMillis * MS));
        history.add(new HistoryEvent(end, 0, "read", null, null, toMillis * MS));
    }

    private Map<String, FaultImpact.Count> counts(FaultSpan... faults) {
        return FaultImpact.counts(List.of("kill", "pause"), FaultImpact.calls(history, 100_000 * MS), List.of(faults));
    }

    private static FaultSpan fault(String name, long fromMillis, long toMillis, int signs, boolean quorum) {
        return new FaultSpan(
                name, "node-1", fromMillis * MS, fromMillis * MS, toMillis * MS, toMillis * MS, signs, quorum);
    }

    private void calm() {
        for (int i = 0; i < 200; i++) {
            operation(i * 10, i * 10 + 2, HistoryEvent.Type.OK);
        }
    }

    @Test
    void operationsThatFailOrAreLateDuringAFaultAreCounted() {
        calm();
        operation(10_000, 10_500, HistoryEvent.Type.OK);
        operation(10_600, 10_700, HistoryEvent.Type.FAIL);
        operation(10_800, 10_802, HistoryEvent.Type.OK);
        FaultImpact.Count kill = counts(fault("kill", 10_000, 11_000, 0, true)).get("kill");
        assertThat(kill).isEqualTo(new FaultImpact.Count(1, 1, 1, 0, 2, 0));
    }

    /** One operation after the other. */
    private void steady(long fromMillis, long toMillis, long millisEach) {
        for (long at = fromMillis; at + millisEach < toMillis; at += millisEach) {
            operation(at, at + millisEach, HistoryEvent.Type.OK);
        }
    }

    private FaultImpact.Count fromTenToFifteenSeconds() {
        return counts(fault("pause", 10_000, 15_000, 0, true)).get("pause");
    }

    @Test
    void aRaisedMedianIsHarmEvenIfNoOperationIsLate() {
        steady(0, 10_000, 3);
        steady(10_000, 15_000, 10);

        assertThat(fromTenToFifteenSeconds().slow()).isEqualTo(499);
    }

    private FaultImpact.Count fiveSecondsFrom(long... millis) {
        return counts(LongStream.of(millis)
                        .mapToObj(from -> fault("pause", from, from + 5_000, 0, true))
                        .toArray(FaultSpan[]::new))
                .get("pause");
    }

    @Test
    void aRaisedMedianIsHarmEvenIfTheNodesWereSlowerStillAtFirst() {
        steady(0, 15_000, 100);
        steady(15_000, 17_000, 10);
        steady(17_000, 22_000, 50);
        steady(22_000, 24_000, 10);
        steady(24_000, 29_000, 50);

        assertThat(fiveSecondsFrom(10_000, 17_000, 24_000).slow()).isEqualTo(2 * 99);
    }

    @Test
    void nodesThatWarmUpDuringTheFaultsProveNothing() {
        steady(0, 10_000, 15);
        steady(10_000, 15_000, 12);
        steady(15_000, 30_000, 3);

        assertThat(fiveSecondsFrom(10_000, 25_000).tested()).isFalse();
    }

    @Test
    void nodesThatStaySlowBetweenTheFaultsProveNothing() {
        steady(0, 10_000, 3);
        steady(10_000, 23_000, 10);

        assertThat(fiveSecondsFrom(10_000, 18_000).tested()).isFalse();
    }

    @Test
    void aDelayThatOutlastsItsFaultDoesNotHideItself() {
        steady(0, 10_000, 3);
        steady(10_000, 22_000, 10);

        assertThat(counts(fault("pause", 10_000, 15_000, 0, true), fault("kill", 17_000, 22_000, 0, true))
                        .get("pause")
                        .tested())
                .isTrue();
    }

    @Test
    void withTooFewAnswersBeforeAFaultItsMedianProvesNothing() {
        steady(5_000, 10_000, 400);
        steady(10_000, 15_000, 200);
        steady(15_000, 25_000, 50);

        assertThat(fiveSecondsFrom(10_000, 20_000).tested()).isFalse();
    }

    @Test
    void theAftermathOfAFaultWithoutDurationIsNoYardstickForTheNext() {
        steady(0, 10_000, 3);
        steady(10_001, 12_000, 10);
        steady(12_001, 14_000, 10);

        assertThat(counts(fault("pause", 10_000, 10_000, 0, true), fault("pause", 12_000, 12_000, 0, true))
                        .get("pause")
                        .slow())
                .isEqualTo(2 * 199);
    }

    @Test
    void theWarmUpDoesNotHideRecurringStalls() {
        steady(0, 5_000, 100);
        steady(5_000, 10_000, 3);
        for (long at = 10_000; at < 15_000; at += 500) {
            steady(at, at + 400, 3);
            operation(at + 400, at + 450, HistoryEvent.Type.OK);
        }

        assertThat(fromTenToFifteenSeconds().slow()).isEqualTo(10);
    }

    @Test
    void oneStallOfAllClientsInTheMiddleOfAFaultProvesNothing() {
        steady(0, 12_000, 3);
        for (int client = 0; client < 8; client++) {
            operation(12_000 + client, 12_900, HistoryEvent.Type.OK);
        }
        steady(12_900, 17_000, 3);

        assertThat(fromTenToFifteenSeconds().hurt()).isZero();
        assertThat(fromTenToFifteenSeconds().tested()).isFalse();
    }

    @Test
    void stallsThatAreAsFrequentWithoutTheFaultProveNothing() {
        for (long at = 0; at < 17_000; at += 1_000) {
            operation(at, at + 50, HistoryEvent.Type.OK);
            steady(at + 50, at + 1_000, 3);
        }

        assertThat(fromTenToFifteenSeconds().tested()).isFalse();
    }

    @Test
    void aTimeoutProvesNothingIfOperationsTimeOutWithoutFaultsToo() {
        steady(0, 8_000, 3);
        operation(8_000, 9_000, HistoryEvent.Type.INFO);
        steady(9_000, 12_000, 3);
        operation(12_000, 13_000, HistoryEvent.Type.INFO);
        steady(13_000, 17_000, 3);

        assertThat(fromTenToFifteenSeconds().tested()).isFalse();
    }

    @Test
    void longTimeoutsThatAreAsFrequentWithoutTheFaultAreNoDelaysEither() {
        for (long at = 0; at < 17_000; at += 1_000) {
            operation(at, at + 400, HistoryEvent.Type.INFO);
            steady(at + 400, at + 1_000, 3);
        }

        assertThat(fromTenToFifteenSeconds().tested()).isFalse();
    }

    @Test
    void oneCalmRefusalDoesNotHideHundredsDuringTheFault() {
        operation(0, 3, HistoryEvent.Type.FAIL);
        steady(3, 17_000, 3);
        for (int i = 0; i < 500; i++) {
            operation(11_000 + i, 11_001 + i, HistoryEvent.Type.FAIL);
        }

        assertThat(fromTenToFifteenSeconds().failed()).isEqualTo(500);
    }

    @Test
    void theReadingBackIsNoYardstick() {
        steady(8_000, 17_000, 10);
        steady(18_000, 21_000, 3);

        assertThat(fromTenToFifteenSeconds().tested()).isFalse();
    }

    @Test
    void withoutACalmAnswerNothingIsLate() {
        steady(10_000, 17_000, 300);

        assertThat(fromTenToFifteenSeconds().tested()).isFalse();
    }

    @Test
    void aFaultGetsNoCreditForTheHarmOfTheNextOne() {
        steady(0, 16_500, 3);
        operation(16_500, 18_000, HistoryEvent.Type.INFO);

        Map<String, FaultImpact.Count> counts =
                counts(fault("pause", 10_000, 15_000, 0, true), fault("kill", 16_600, 19_000, 0, true));

        assertThat(counts.get("pause").hurt()).isZero();
        assertThat(counts.get("kill").hurt()).isOne();
    }

    @Test
    void aLongStallThatBeginsWithTheFaultIsHarm() {
        steady(0, 10_000, 3);
        operation(10_000, 10_300, HistoryEvent.Type.OK);
        steady(10_300, 17_000, 3);

        assertThat(fromTenToFifteenSeconds().slow()).isOne();
    }

    @Test
    void theEffectLastsALittleLongerThanTheFault() {
        calm();
        operation(11_500, 11_900, HistoryEvent.Type.INFO);
        operation(14_000, 14_900, HistoryEvent.Type.INFO);
        assertThat(counts(fault("kill", 10_000, 10_001, 0, true)).get("kill").failed())
                .isEqualTo(1);
    }

    @Test
    void aFaultThatNeverStruckHasNoEffect() {
        calm();
        operation(10_000, 10_500, HistoryEvent.Type.FAIL);
        assertThat(counts().get("pause")).isEqualTo(new FaultImpact.Count(0, 0, 0, 0, 0, 0));
        assertThat(counts().get("pause").whyUntested("pause")).contains("never struck");
    }

    @Test
    void signsCountIfOperationsWereInFlight() {
        calm();
        FaultSpan unseen = fault("kill", 50_000, 51_000, 7, true);
        assertThat(counts(unseen).get("kill").tested()).isFalse();
        assertThat(counts(unseen).get("kill").whyUntested("kill")).contains("no operation was answered");
        assertThat(counts(fault("kill", 1_000, 1_500, 0, true)).get("kill").whyUntested("kill"))
                .contains("no operation failed");
        FaultSpan noticed = fault("kill", 1_000, 1_500, 7, true);
        assertThat(counts(noticed).get("kill").tested()).isTrue();
    }

    @Test
    void operationsThatFailWithoutFaultsTooCountOnlyWhenLate() {
        calm();
        for (int i = 0; i < 100; i++) {
            operation(3_000 + 10 * i, 3_002 + 10 * i, HistoryEvent.Type.FAIL);
        }
        operation(10_000, 10_002, HistoryEvent.Type.FAIL);
        operation(10_100, 10_700, HistoryEvent.Type.FAIL);
        operation(10_800, 10_900, HistoryEvent.Type.INFO);
        FaultImpact.Count kill = counts(fault("kill", 10_000, 11_000, 0, true)).get("kill");
        assertThat(kill).isEqualTo(new FaultImpact.Count(1, 1, 1, 0, 0, 1));
    }

    @Test
    void J2_aFaultWithoutAnyAnswerIsUntestedUnlessItStopsEverything() {
        calm();
        operation(10_000, 14_000, HistoryEvent.Type.INFO);
        FaultSpan withQuorum = fault("kill", 10_000, 15_000, 0, true);
        assertThat(counts(withQuorum).get("kill")).isEqualTo(new FaultImpact.Count(1, 1, 0, 0, 0, 1));
        assertThat(counts(withQuorum).get("kill").tested()).isFalse();
        assertThat(counts(withQuorum).get("kill").whyUndecided("kill")).isPresent();
        FaultSpan ofAll = fault("kill", 10_000, 15_000, 0, false);
        assertThat(counts(ofAll).get("kill").tested()).isTrue();
        assertThat(counts(ofAll).get("kill").whyUndecided("kill")).isEmpty();
        operation(14_100, 14_200, HistoryEvent.Type.OK);
        assertThat(counts(withQuorum).get("kill").tested()).isTrue();
    }

    @Test
    void timeUnderFaultsIsMeasuredAndSilenceCountsOnlyWithAQuorum() {
        FaultSpan first = fault("kill", 1_000, 3_000, 0, true);
        FaultSpan overlapping = fault("pause", 2_000, 4_000, 0, false);
        assertThat(FaultImpact.nanosUnderFaults(List.of(overlapping, first))).isEqualTo(3_000 * MS);
        operation(0, 900, HistoryEvent.Type.OK);
        operation(1_000, 1_800, HistoryEvent.Type.OK);
        operation(1_900, 9_000, HistoryEvent.Type.OK);
        List<FaultImpact.Call> calls = FaultImpact.calls(history, 9_000 * MS);
        assertThat(FaultImpact.longestSilence(calls, List.of(first))).isEqualTo(7_200 * MS);
        assertThat(FaultImpact.longestSilence(calls, List.of(first, overlapping)))
                .isEqualTo(900 * MS);
    }

    @Test
    void J2_answersDuringInjectionAndHealingDoNotCount() {
        FaultSpan kill = new FaultSpan("kill", "node-1", 1_000 * MS, 1_100 * MS, 2_000 * MS, 4_000 * MS, 0, true);
        operation(1_010, 1_020, HistoryEvent.Type.OK);
        operation(2_900, 2_910, HistoryEvent.Type.OK);

        assertThat(counts(kill).get("kill").answered()).isZero();
        assertThat(counts(kill).get("kill").whyUndecided("kill")).isPresent();
    }
}
