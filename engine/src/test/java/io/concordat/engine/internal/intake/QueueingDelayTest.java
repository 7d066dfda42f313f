package io.concordat.engine.internal.intake;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QueueingDelayTest {
    private static final long MILLI = 1_000_000;

    private final QueueingDelay delay = new QueueingDelay();
    private long now = -5_000 * MILLI;
    private long index;

    private long millisAfterDecisionsOf(long... millis) {
        for (long each : millis) {
            delay.accepted(now, ++index);
            now += each * MILLI;
            delay.decided(now, index);
        }
        return delay.nanos() / MILLI;
    }

    @Test
    void aLinkThatIsAlwaysSlowIsNoQueue() {
        assertThat(millisAfterDecisionsOf(150, 160, 150)).isZero();
    }

    @Test
    void whatTheLastDecisionTookBeyondTheFastestIsQueueing() {
        assertThat(millisAfterDecisionsOf(5, 125)).isEqualTo(120);
        assertThat(millisAfterDecisionsOf(5)).isZero();
    }

    @Test
    void aLinkThatHasBecomeSlowIsNoQueueAfterSomeTime() {
        assertThat(millisAfterDecisionsOf(5, 150)).isEqualTo(145);
        now += QueueingDelay.MEMORY_NANOS;
        assertThat(millisAfterDecisionsOf(150)).isZero();
    }

    @Test
    void theProposalsOfAnEarlierTermAreNotTimed() {
        assertThat(millisAfterDecisionsOf(5, 125)).isPositive();
        delay.accepted(now, ++index);
        now += 1_000 * MILLI;
        delay.leaderChanged();
        delay.decided(now, index);
        assertThat(delay.nanos()).isZero();
    }
}
