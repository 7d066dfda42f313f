package io.concordat.runtime.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.Test;

class SideBySideTest {
    @Test
    void stepsRunAtTheSameTimeAndResultsKeepTheirOrder() throws IOException {
        Phaser pairs = new Phaser(2);

        assertThat(SideBySide.map(List.of(1, 2, 3, 4), 2, item -> {
                    pairs.arriveAndAwaitAdvance();
                    return 10 * item;
                }))
                .containsExactly(10, 20, 30, 40);
    }

    @Test
    void theEarliestFailureIsThrownAndNoFurtherStepBegins() {
        Phaser pairs = new Phaser(2);

        assertThatThrownBy(() -> SideBySide.map(List.of(1, 2, 3, 4), 2, item -> {
                    pairs.arriveAndAwaitAdvance();
                    throw new IOException("item " + item);
                }))
                .hasMessage("item 1");
        assertThat(pairs.getPhase()).isEqualTo(1);
    }

    @Test
    void oneThreadIsTheCallersOwn() throws IOException {
        assertThat(SideBySide.map(List.of(1, 2), 1, item -> Thread.currentThread()))
                .containsOnly(Thread.currentThread());
    }
}
