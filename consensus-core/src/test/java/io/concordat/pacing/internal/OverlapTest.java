package io.concordat.pacing.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OverlapTest {
    private static final long MILLI = 1_000_000;

    private final Overlap overlap = Overlap.ofCommands();
    private long now = -5_000 * MILLI;

    @ParameterizedTest
    @CsvSource({"24, 26, 500, 3", "4, 7, 3, 1", "400, 550, 20, 150"})
    void sendsThatMostlyTravelOverlap(int fastest, int usual, int requests, int gap) {
        answer(1, fastest, 1);
        answer(20, usual, requests);
        overlap.beginGap(now);

        assertThat(overlap.nextAt(now, 2)).isEqualTo(now + gap * MILLI);
        assertThat(overlap.nextAt(now, Overlap.MOST)).isEqualTo(Long.MAX_VALUE);
    }

    @ParameterizedTest
    @CsvSource({"24, 60, 1", "4, 10, 3", "4, 6, 48"})
    void sendsThatWaitInQueuesDoNot(int fastest, int usual, int requests) {
        answer(1, fastest, 1);
        answer(7, usual, requests);

        assertThat(overlap.nextAt(now, 1)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void occasionalDelaysAreNoQueue() {
        for (int i = 0; i < 20; i++) {
            answer(3, 8, 1);
            answer(3, 30, 1);
            assertThat(overlap.depth(now)).isEqualTo(Overlap.MOST);
        }
    }

    @Test
    void aLongDelayStopsOverlapAtOnceButOnlyUntilAPromptAnswer() {
        answer(3, 8, 1);
        now += 100 * MILLI;
        for (int i = 0; i < Overlap.MOST; i++) {
            overlap.answered(now, (100 - i) * MILLI, Overlap.MOST - i);
        }
        assertThat(overlap.depth(now)).isZero();

        answer(1, 8, 1);
        assertThat(overlap.depth(now)).isEqualTo(Overlap.MOST);
    }

    @Test
    void overlapResumesAWhileAfterTheQueueHasGone() {
        answer(1, 8, 1);
        answer(20, 40, 1);
        answer(20, 8, 1);
        assertThat(overlap.depth(now)).isZero();

        answer(40, 8, 1);
        assertThat(overlap.depth(now)).isEqualTo(Overlap.MOST);
    }

    @Test
    void aLinkThatHasBecomeSlowerCountsAsAQueueOnlyUntilTheNextMeasurement() {
        assertThat(overlap.depth(now)).isZero();
        answer(3, 8, 1);
        answer(1, 40, 1);
        assertThat(overlap.depth(now)).isZero();

        now += Overlap.MEMORY_NANOS;
        answer(1, 40, 1);
        assertThat(overlap.depth(now)).isEqualTo(Overlap.MOST);
    }

    @Test
    void answersThatAreAlmostAsFastNeedNoNewMeasurement() {
        answer(3, 80, 1);
        for (long end = now + 2 * Overlap.MEMORY_NANOS; now < end; ) {
            answer(1, 85, 1);
            assertThat(overlap.depth(now)).isEqualTo(Overlap.MOST);
        }
        assertThat(overlap.queuedNanos()).isEqualTo(5 * MILLI);
    }

    private void answer(int trips, long millis, int requests) {
        for (int i = 0; i < trips; i++) {
            now += millis * MILLI;
            overlap.answered(now, millis * MILLI, requests);
        }
    }
}
