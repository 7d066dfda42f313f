package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.pbft.PbftMessage.Complaints;
import io.concordat.protocol.Event;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A backup cannot execute, as while it fetches a large snapshot. If it forwarded its requests, the others would order
 * them again and again, and the log would outgrow each snapshot that it fetches.
 */
class LaggingBackupTest {
    private final TestGroup group = new TestGroup(4);

    @BeforeEach
    void fallBehind() {
        group.lose(flight -> flight.to() == 4 && !(flight.message() instanceof PbftMessage.Beat));
        for (int number = 0; number < 10; number++) {
            group.propose(1, number);
            group.settle();
        }
        group.pass(1_000);
        group.member(4).step(new Event.BundlePending(TestMember.request(9_999)));
    }

    @Test
    void itDoesNotComplain() {
        group.pass(10_000);
        assertThat(group.sent).noneMatch(flight -> flight.message() instanceof Complaints);
    }

    @Test
    void itForwardsNothingForSeveralTimeouts() {
        long before = group.member(1).executed();
        group.pass(7_000);
        assertThat(group.member(1).executed()).isEqualTo(before);
    }

    @Test
    void itForwardsWhatStillWaitsWhenItHasCaughtUp() {
        long before = group.member(1).executed();
        group.pass(3_000);
        group.loseNothing();
        group.pass(3_000);
        assertThat(group.executed()).containsOnly(before + 1);
    }
}
