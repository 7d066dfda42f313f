package io.concordat.engine.internal.order.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class UnaskedAnswersTest {
    private static final int LARGE = 100_000;

    private final UnaskedAnswers answers = new UnaskedAnswers();

    @Test
    void onlyTheFirstCopyCrossesAnAnswer() {
        answers.sent(1, 2, LARGE);
        answers.sent(3, 1, 10);
        answers.sent(4, 2, LARGE);

        assertThat(answers.crosses(commands(1, 2))).isTrue();
        assertThat(answers.crosses(commands(4, 2))).isTrue();
        assertThat(answers.crosses(commands(1, 2))).isFalse();
        assertThat(answers.crosses(commands(4, 2))).isFalse();
    }

    @Test
    void aClientThatRepeatsWhatItHasAskedLacksTheAnswer() {
        answers.asked(commands(1, 2));
        answers.sent(1, 2, LARGE);

        assertThat(answers.crosses(commands(1, 2))).isFalse();
    }

    @Test
    void aSmallAnswerIsRepeated() {
        answers.sent(1, 2, 10);

        assertThat(answers.crosses(commands(1, 2))).isFalse();
    }

    /** The connection is new, or a snapshot has skipped some commands. */
    @Test
    void resultsThatWereNeverSentHereAreNotCrossed() {
        answers.sent(3, 2, LARGE);
        assertThat(answers.crosses(commands(1, 2))).isFalse();
        assertThat(answers.crosses(commands(5, 2))).isFalse();

        answers.sent(7, 2, LARGE);
        assertThat(answers.crosses(commands(5, 2))).isFalse();
    }

    private static Bundle commands(long first, int count) {
        Bundle.Identity from =
                new Bundle.Identity(Bytes.wrap(new byte[16]), 0, Bundle.nonce(0, 1), Bytes.wrap(new byte[32]));
        return Bundle.commands(from, first, Collections.nCopies(count, Bytes.EMPTY), 0, 0, text -> Bytes.EMPTY);
    }
}
