package io.concordat.engine.internal.order.intake;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeadlineWatchTest {
    private final DeadlineWatch watch = new DeadlineWatch();

    /** Commands may move the deadline before the leader's clock has come to it. */
    @Test
    void F03_aDeadlineThatWasMovedIsWaitedForNoLonger() {
        watch.applied(1, 100);
        assertThat(watch.changed(99)).isFalse();
        assertThat(watch.changed(100)).isTrue();
        assertThat(watch.requestedDeadline()).isEqualTo(100);
        assertThat(watch.changed(101)).isFalse();

        watch.applied(2, 500);
        assertThat(watch.changed(102)).isTrue();
        assertThat(watch.requestedDeadline()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void F03_aBatchThatLeavesTheTimeAsItIsChangesNothing() {
        watch.applied(1, 100);
        assertThat(watch.changed(100)).isTrue();
        watch.applied(2, 100);
        assertThat(watch.changed(200)).isFalse();
        assertThat(watch.requestedDeadline()).isEqualTo(100);
    }
}
