package io.concordat.engine.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BatchPaceTest {
    private static final long NOW = -5_000_000_000L;

    private final BatchPace pace = new BatchPace();

    @BeforeEach
    void proposeTwoBatches() {
        pace.proposed(NOW, 2);
        pace.accepted(11);
        pace.accepted(12);
    }

    @Test
    void aThirdBatchWaitsForTheDecisionOfTheFirst() {
        assertThat(pace.allows(NOW, 10)).isFalse();
        assertThat(pace.allows(NOW, 11)).isTrue();
    }

    @Test
    void afterABatchOfManyClientsTheNextWaitsForItsDecision() {
        pace.proposed(NOW, 3);
        pace.accepted(13);
        assertThat(pace.allows(NOW, 12)).isFalse();
        assertThat(pace.allows(NOW, 13)).isTrue();
    }

    @Test
    void onASlowLinkBatchesFollowEachOtherWithoutADecision() {
        assertThat(pace.allows(NOW + BatchPace.LONGEST_WAIT_NANOS - 1, 0)).isFalse();
        assertThat(pace.allows(NOW + BatchPace.LONGEST_WAIT_NANOS, 0)).isTrue();
    }

    @Test
    void theProposalsOfAnEarlierTermHoldNothingBack() {
        pace.leaderChanged();
        assertThat(pace.allows(NOW, 3)).isTrue();
    }
}
