package io.concordat.engine.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RepairPausesTest {
    private static final long SECOND = 1_000_000_000;
    private static final long HOUR = 3_600;

    private final RepairPauses pauses = new RepairPauses();

    @Test
    void aMemberThatDivergesAllTheTimeFetchesTheStateLessAndLessOften() {
        long[] seconds = LongStream.range(0, HOUR)
                .filter(second -> pauses.transfers.take(second * SECOND))
                .toArray();

        assertThat(seconds).startsWith(0, 2, 6, 14).hasSize(15);
    }

    @Test
    void afterAQuietTimeThePausesAreShortAgain() {
        LongStream.range(0, HOUR).forEach(second -> pauses.transfers.take(second * SECOND));

        assertThat(pauses.transfers.take(2 * HOUR * SECOND)).isTrue();
        assertThat(pauses.transfers.over((2 * HOUR + 2) * SECOND)).isTrue();
    }

    @Test
    void aMemberThatAsksForSnapshotsAllTheTimeGetsFewAndDelaysNoOther() {
        assertThat(LongStream.range(0, HOUR)
                        .filter(second -> pauses.grants(1, second * SECOND))
                        .count())
                .isLessThan(40);
        assertThat(pauses.grants(2, HOUR * SECOND)).isTrue();
    }
}
