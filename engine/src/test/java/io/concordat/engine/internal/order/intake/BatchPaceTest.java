package io.concordat.engine.internal.order.intake;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BatchPaceTest {
    private static final long NOW = -5_000_000_000L;

    private final BatchPace pace = new BatchPace();

    @BeforeEach
    void proposeTwoBatches() {
        pace.proposed(NOW, 2, false, 0);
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
        pace.proposed(NOW, 3, true, 0);
        pace.accepted(13);
        assertThat(pace.allows(NOW + 500, 12, BatchPace.ENOUGH_BUNDLES - 1)).isFalse();
        assertThat(pace.lingers(NOW + 500)).isZero();
        assertThat(pace.allows(NOW + 1_000, 13, 2)).isFalse();
        assertThat(pace.allows(NOW + 1_100, 13, 4)).isFalse();
        assertThat(pace.allows(NOW + 1_200, 13, 5)).isTrue();
    }

    @Test
    void aLargeCrowdHasTwoUndecidedBatches() {
        pace.proposed(NOW, 30, true, 0);
        pace.accepted(13);
        assertThat(pace.allows(NOW + 500, 11, BatchPace.ENOUGH_BUNDLES)).isFalse();
        assertThat(pace.allows(NOW + 500, 12, BatchPace.ENOUGH_BUNDLES)).isTrue();
    }

    @Test
    void clientsThatDoNotReturnAreAwaitedOnlyAsLongAsTheDecisionTook() {
        pace.proposed(NOW, 3, true, 0);
        pace.accepted(13);
        assertThat(pace.allows(NOW + 1_000, 13, 1)).isFalse();
        assertThat(pace.lingers(NOW + 1_400)).isEqualTo(600);
        assertThat(pace.allows(NOW + 1_999, 13, 1)).isFalse();
        assertThat(pace.allows(NOW + 2_000, 13, 1)).isTrue();
    }

    @Test
    void aSlowDecisionDoesNotLengthenTheLongestWait() {
        pace.proposed(NOW, 3, true, 0);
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
    void batchesAreAsFarApartAsTheyAreQueued() {
        long queued = 6 * BatchPace.LONGEST_WAIT_NANOS;
        pace.proposed(NOW, 1, false, queued);
        assertThat(pace.allows(NOW + queued - 1, 0, 1)).isFalse();
        assertThat(pace.allows(NOW + queued, 0, 1)).isTrue();
    }

    @Test
    void theProposalsOfAnEarlierTermHoldNothingBack() {
        pace.leaderChanged();
        assertThat(pace.allows(NOW, 3, 1)).isTrue();
    }
}
