package io.concordat.config.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.Roster;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FaultModelTest {
    @Test
    void aQuorumIsTheSmallestSetThatOverlapsAnotherInACorrectVoter() {
        for (FaultModel model : FaultModel.values()) {
            for (int voters = 1; voters <= Roster.MAX_MEMBERS; voters++) {
                int quorum = model.quorum(voters);
                assertThat(2 * quorum - voters).isGreaterThanOrEqualTo(model.oneCorrect(voters));
                assertThat(2 * (quorum - 1) - voters).isLessThan(model.oneCorrect(voters));
                assertThat(voters - model.tolerated(voters)).isGreaterThanOrEqualTo(quorum);
            }
        }
    }

    @Test
    void oneMoreFaultNeedsTwoMoreVotersOrThreeIfTheyMayLie() {
        assertThat(IntStream.rangeClosed(1, 7).map(FaultModel.CRASH::tolerated)).containsExactly(0, 0, 1, 1, 2, 2, 3);
        assertThat(IntStream.rangeClosed(1, 7).map(FaultModel.BYZANTINE::tolerated))
                .containsExactly(0, 0, 0, 1, 1, 1, 2);
    }

    @Test
    void onlyLiarsMakeOneAnswerTooFew() {
        assertThat(FaultModel.CRASH.oneCorrect(7)).isEqualTo(1);
        assertThat(FaultModel.BYZANTINE.oneCorrect(7)).isEqualTo(3);
    }
}
