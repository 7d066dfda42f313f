package io.concordat.engine.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.engine.internal.log.Watermark.OwnIncarnations;
import org.junit.jupiter.api.Test;

/** A disk that was rolled back lacks starts that a peer has seen. */
class RollbackDetectionTest {
    private static OwnIncarnations starts(long... incarnations) {
        OwnIncarnations starts = OwnIncarnations.NONE;
        for (long incarnation : incarnations) {
            starts = starts.start(starts.boot() + 1, incarnation);
        }
        return starts;
    }

    @Test
    void theStartsOnDiskWereNotLost() {
        OwnIncarnations disk = starts(11, 12, 13);
        assertThat(disk.lacks(0, 0)).isFalse();
        assertThat(disk.lacks(1, 11)).isFalse();
        assertThat(disk.lacks(3, 13)).isFalse();
    }

    @Test
    void aLaterStartThanTheDiskHoldsWasLost() {
        assertThat(starts(11, 12).lacks(3, 13)).isTrue();
    }

    /** The number alone does not show this: the disk was rolled back to start 1 and has counted to 2 again. */
    @Test
    void aStartWithTheSameNumberAndAnotherIncarnationWasLost() {
        assertThat(starts(11, 99).lacks(2, 12)).isTrue();
    }

    @Test
    void aPeerWithoutTheIncarnationProvesNothing() {
        assertThat(starts(11, 99).lacks(2, 0)).isFalse();
    }

    /** A start gets its number before a peer can see it. One that fails in between must not hide a lost start. */
    @Test
    void aFailedStartDoesNotHideTheOneThatItReplaced() {
        OwnIncarnations disk = starts(11, 12).start(4, 14);
        assertThat(disk.lacks(3, 13)).isTrue();
        assertThat(disk.lacks(2, 12)).isFalse();
        assertThat(disk.lacks(4, 14)).isFalse();
        assertThat(starts(11).start(100, 14).incarnations()).hasSize(OwnIncarnations.MAX);
    }

    @Test
    void startsBeforeARecoveryAreIgnored() {
        OwnIncarnations disk = starts(11, 99).settle(2);
        assertThat(disk.lacks(2, 12)).isFalse();
        assertThat(disk.start(3, 100).lacks(3, 13)).isTrue();
    }

    @Test
    void onlyTheLatestStartsAreKeptAndOlderOnesAreTrusted() {
        OwnIncarnations disk = OwnIncarnations.NONE;
        for (int start = 1; start <= 40; start++) {
            disk = disk.start(start, start);
        }
        assertThat(disk.incarnations()).hasSize(OwnIncarnations.MAX);
        assertThat(disk.lacks(40 - OwnIncarnations.MAX + 1, -1)).isTrue();
        assertThat(disk.lacks(40 - OwnIncarnations.MAX, -1)).isFalse();
    }
}
