package io.concordat.engine.internal.intake;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CatchUpPaceTest {
    private final CatchUpPace pace = new CatchUpPace(500);

    @Test
    void nothingWaitsWhileNoMemberLags() {
        pace.accepted(0, 7);

        assertThat(pace.allows(1, 6)).isTrue();
        assertThat(pace.allows(10, 7)).isTrue();
    }

    @Test
    void aRoundWaitsForTheLastDecisionAndThreeTimesAsLong() {
        pace.slow(true);
        assertThat(pace.allows(-100, 5)).isTrue();
        pace.accepted(-100, 6);
        pace.accepted(-100, 7);

        assertThat(pace.allows(-95, 6)).isFalse();
        assertThat(pace.allows(-90, 7)).isFalse();
        assertThat(pace.pauseLeft(-90)).isEqualTo(30);
        assertThat(pace.allows(-61, 7)).isFalse();
        assertThat(pace.allows(-60, 7)).isTrue();
    }

    @Test
    void noPauseIsLongerThanTheProtocolAllows() {
        pace.slow(true);
        pace.accepted(0, 7);

        assertThat(pace.allows(1_000, 7)).isFalse();
        assertThat(pace.allows(1_500, 7)).isTrue();
    }

    @Test
    void aNewLeaderDoesNotWaitForLostProposals() {
        pace.slow(true);
        pace.accepted(0, 7);
        pace.leaderChanged();
        pace.slow(true);

        assertThat(pace.allows(1, 6)).isTrue();
    }
}
