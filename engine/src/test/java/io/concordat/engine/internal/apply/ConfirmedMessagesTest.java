package io.concordat.engine.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.engine.internal.snapshot.Fingerprint;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfirmedMessagesTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 1_000, 5_000})
    void deliveryFollowsALaggingQuorumAndNeverPassesIt(int lag) {
        ConfirmedMessages messages = new ConfirmedMessages();
        for (long index = 1; index <= 20_000; index++) {
            long confirmed = Math.max(0, index - lag);
            assertThat(messages.advance(index, 2 * index, confirmed)).isBetween(2 * (confirmed - lag), 2 * confirmed);
        }
        assertThat(messages.advance(20_000, 40_000, 20_000)).isEqualTo(40_000);
    }

    @Test
    void aMemberThatKeepsAskingGetsOneAnswerForEachBatch() {
        FingerprintComparison voter = new FingerprintComparison(Fingerprint.KEYED_STATE, 8, List.of(2, 3));
        for (long index = 1; index <= 3; index++) {
            voter.own(index, 77);
            assertThat(voter.answer(2)).containsExactly(new Fingerprint(Fingerprint.KEYED_STATE, index, 77));
            assertThat(voter.answer(2)).isEmpty();
        }
        assertThat(voter.answer(3)).hasSize(1);
        assertThat(voter.answer(9)).isEmpty();
    }
}
