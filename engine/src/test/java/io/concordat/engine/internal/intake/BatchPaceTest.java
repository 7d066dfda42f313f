package io.concordat.engine.internal.intake;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BatchPaceTest {
    private static final long NOW = -5_000_000_000L;

    private static final long MILLI = 1_000_000;

    private final BatchPace pace = new BatchPace(600 * MILLI);

    @BeforeEach
    void proposeTwoBatches() {
        pace.proposed(NOW, 2, false);
        pace.accepted(11);
        pace.accepted(12);
    }

    @Test
    void aThirdBatchWaitsForTheDecisionOfTheFirst() {
        assertThat(pace.allows(NOW, 10, 1)).isFalse();
        assertThat(pace.allows(NOW, 11, 1)).isTrue();
    }

    @Test
    void afterABatchOfSeveralSessionsTheNextWaitsForItsDecisionAndForTheirNextBundles() {
        pace.proposed(NOW, 3, true);
        pace.accepted(13);
        assertThat(pace.allows(NOW + 500, 12, BatchPace.ENOUGH_BUNDLES - 1)).isFalse();
        assertThat(pace.lingers(NOW + 500)).isZero();
        assertThat(pace.allows(NOW + 1_000, 13, 2)).isFalse();
        assertThat(pace.allows(NOW + 1_100, 13, 4)).isFalse();
        assertThat(pace.allows(NOW + 1_200, 13, 5)).isTrue();
    }

    @Test
    void aLargeCrowdHasTwoUndecidedBatches() {
        pace.proposed(NOW, 30, true);
        pace.accepted(13);
        assertThat(pace.allows(NOW + 500, 11, BatchPace.ENOUGH_BUNDLES)).isFalse();
        assertThat(pace.allows(NOW + 500, 12, BatchPace.ENOUGH_BUNDLES)).isTrue();
    }

    @Test
    void clientsThatDoNotReturnAreAwaitedOnlyAsLongAsTheDecisionTook() {
        pace.proposed(NOW, 3, true);
        pace.accepted(13);
        assertThat(pace.allows(NOW + 1_000, 13, 1)).isFalse();
        assertThat(pace.lingers(NOW + 1_400)).isEqualTo(600);
        assertThat(pace.allows(NOW + 1_999, 13, 1)).isFalse();
        assertThat(pace.allows(NOW + 2_000, 13, 1)).isTrue();
    }

    @Test
    void aSlowDecisionDoesNotLengthenTheLongestWait() {
        pace.proposed(NOW, 3, true);
        pace.accepted(13);
        long late = NOW + BatchPace.LONGEST_WAIT_NANOS - 10;
        assertThat(pace.allows(late, 13, 1)).isFalse();
        assertThat(pace.lingers(late)).isEqualTo(10);
    }

    @Test
    void onASlowLinkBatchesFollowEachOtherWithoutADecision() {
        assertThat(pace.allows(NOW + BatchPace.LONGEST_WAIT_NANOS - 1, 0, 1)).isFalse();
        assertThat(pace.allows(NOW + BatchPace.LONGEST_WAIT_NANOS, 0, 1)).isTrue();
    }

    @Test
    void aLinkThatIsAlwaysSlowIsNoQueue() {
        long now = decidedAfter(NOW, 150, 160, 155);
        assertThat(waitOfTheThirdBatch(now)).isEqualTo(BatchPace.LONGEST_WAIT_NANOS);
    }

    @Test
    void batchesAreAsFarApartAsTheLastOneWasQueued() {
        long now = decidedAfter(NOW, 5, 125);
        assertThat(waitOfTheThirdBatch(now)).isEqualTo(120 * MILLI);
        assertThat(waitOfTheThirdBatch(decidedAfter(now, 5))).isEqualTo(BatchPace.LONGEST_WAIT_NANOS);
    }

    @Test
    void aQueueHoldsCommandsBackForAThirdOfTheLongestPauseAtMost() {
        assertThat(waitOfTheThirdBatch(decidedAfter(NOW, 5, 5_000))).isEqualTo(200 * MILLI);
    }

    @Test
    void aLinkThatHasBecomeSlowIsNoQueueAfterSomeTime() {
        long now = decidedAfter(NOW, 5, 150);
        now = decidedAfter(now + BatchPace.MEMORY_NANOS, 150);
        assertThat(waitOfTheThirdBatch(now)).isEqualTo(BatchPace.LONGEST_WAIT_NANOS);
    }

    /** One batch after the other is decided after so many milliseconds. Returns the time of the last decision. */
    private long decidedAfter(long from, long... millis) {
        pace.leaderChanged();
        long now = from;
        for (long each : millis) {
            pace.proposed(now, 1, false);
            pace.accepted(1);
            now += each * MILLI;
            pace.decided(now, 1);
        }
        return now;
    }

    private long waitOfTheThirdBatch(long now) {
        pace.proposed(now, 1, false);
        pace.accepted(21);
        pace.accepted(22);
        long wait = 0;
        while (!pace.allows(now + wait, 20, 1)) {
            wait += MILLI;
        }
        return wait;
    }

    @Test
    void theProposalsOfAnEarlierTermHoldNothingBack() {
        pace.leaderChanged();
        assertThat(pace.allows(NOW, 3, 1)).isTrue();
    }
}
