package io.concordat.node.internal.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class FloorChoiceTest {
    private static final Instant TAKEN = Instant.parse("2027-01-01T00:00:00Z");
    private static final long HOUR = 3_600_000_000L;
    private static final long AT_BACKUP = TAKEN.toEpochMilli() * 1_000;

    private static long restoredAfter(Duration time, long earlier) {
        return new FloorChoice(TAKEN.plus(time), 0, warning -> {}).afterBackup(earlier, true, TAKEN);
    }

    @Test
    void restoresOfOneBackupFollowTheClockAlsoWhenItPassesAFloorThatWasAhead() {
        long ahead = AT_BACKUP + HOUR;
        long first = restoredAfter(Duration.ZERO, ahead);
        assertThat(first).isGreaterThan(ahead + HOUR);
        assertThat(restoredAfter(Duration.ofHours(2), ahead)).isEqualTo(first + 2 * HOUR);
    }

    @Test
    void underRightClocksTheFloorIsTheTime() {
        assertThat(restoredAfter(Duration.ofHours(1), AT_BACKUP - HOUR)).isEqualTo(AT_BACKUP + HOUR);
        assertThat(restoredAfter(Duration.ofSeconds(-5), 0)).isEqualTo(AT_BACKUP - 5_000_000);
    }

    @Test
    void aClockThatIsBehindDoesNotUndercutAnEarlierRestore() {
        assertThat(restoredAfter(Duration.ofDays(-9), AT_BACKUP - HOUR)).isGreaterThan(AT_BACKUP);
        assertThat(restoredAfter(Duration.ofDays(-9), 0))
                .as("a restore by release 0.3")
                .isGreaterThan(AT_BACKUP);
    }
}
