package io.concordat.engine.internal.intake;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LinkWindowTest {
    private static final int MIB = 1 << 20;

    private final LinkWindow window = new LinkWindow();

    @Test
    void theWindowIsWhatWasDecidedLately() {
        window.tick(0, true);
        window.accepted(1, MIB);
        assertThat(window.hasRoom()).isFalse();

        window.decided(1, 1);
        window.accepted(2, MIB / 2);
        assertThat(window.hasRoom()).isTrue();
        assertThat(window.batchBytes(MIB)).isEqualTo(MIB / 2);

        window.decided(2 + LinkWindow.HORIZON_NANOS, 1);
        assertThat(window.hasRoom()).isFalse();
        assertThat(window.batchBytes(MIB)).isEqualTo(LinkWindow.LEAST_BYTES / 2);
    }

    @Test
    void onlyLargeBundlesBehindAFullQueueAreRefusedAndOnlyOnceTheRateIsKnown() {
        long later = 2 * LinkWindow.HORIZON_NANOS;
        window.tick(0, true);

        assertThat(window.refuses(1, MIB, 100_000)).isFalse();
        assertThat(window.refuses(later, MIB, 100_000)).isTrue();
        assertThat(window.refuses(later, MIB, LinkWindow.SMALL_BYTES)).isFalse();
        assertThat(window.refuses(later, 0, 100_000)).isFalse();
    }

    @Test
    void itEndsWhenNoLinkHasBeenThinForAWhile() {
        window.tick(0, true);
        window.accepted(1, MIB);

        window.tick(LinkWindow.MEMORY_NANOS, false);

        assertThat(window.hasRoom()).isTrue();
        assertThat(window.batchBytes(MIB)).isEqualTo(MIB);
    }

    @Test
    void proposalsOfAnEarlierTermTakeNoRoom() {
        window.tick(0, true);
        window.accepted(1, MIB);

        window.leaderChanged();

        assertThat(window.hasRoom()).isTrue();
    }
}
