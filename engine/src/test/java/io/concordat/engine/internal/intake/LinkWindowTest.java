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
