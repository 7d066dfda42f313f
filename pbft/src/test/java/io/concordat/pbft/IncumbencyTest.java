package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.internal.settings.Rotation;
import io.concordat.config.Settings;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A primary that no timer convicts is dismissed, or has had its turn. Node 1 is the first primary. */
class IncumbencyTest {
    private final TestGroup group = new TestGroup(4);

    @Test
    void twoBackupsEndTheDismissedViewAndNoLaterOne() {
        dismiss(0, 3, 4);
        assertThat(group.all).extracting(TestMember::view).containsOnly(1L);

        dismiss(0, 1, 2, 3, 4);
        assertThat(group.all).extracting(TestMember::view).containsOnly(1L);
    }

    @Test
    void aDismissalOfAFutureViewIsNotKept() {
        dismiss(1, 1, 2, 3, 4);
        dismiss(0, 3, 4);
        assertThat(group.all).extracting(TestMember::view).containsOnly(1L);
    }

    @Test
    void oneMemberThatClaimsADismissalEndsNoViewAndGoesOnVoting() {
        dismiss(0, 4);
        group.member(3).crash();
        group.requests(1);
        assertThat(group.executed()).containsOnly(2L);
        assertThat(group.member(2).view()).isZero();
    }

    @Test
    void aTurnEndsWithTheFirstDecisionAfterTheInterval() {
        group.settle();
        for (TestMember member : group.all) {
            member.settings = Settings.of(Map.of(Rotation.KEY, "3s"));
            member.crash();
            member.start();
        }
        for (long view = 0; view < 2; view++) {
            group.pass(2_000);
            group.requests(1);
            group.pass(2_000);
            assertThat(group.all)
                    .as("an idle group")
                    .extracting(TestMember::view)
                    .containsOnly(view);

            group.requests(1);
            group.pass(100);
            assertThat(group.all).extracting(TestMember::view).containsOnly(view + 1);
        }
    }

    private void dismiss(long view, int... nodes) {
        for (int node : nodes) {
            assertThat(group.member(node).protocol.dismissLeader(view)).isTrue();
        }
        group.pass(700);
    }
}
