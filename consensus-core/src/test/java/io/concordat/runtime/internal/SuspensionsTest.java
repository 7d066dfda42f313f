package io.concordat.runtime.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.runtime.HostRuntime.Clock;
import org.junit.jupiter.api.Test;

class SuspensionsTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private long monotonic = -3 * SECOND;
    private long offset = 1_760_000_000 * SECOND;
    private long tickMillis = 1;
    private long pauseAfterReading;

    private final Clock clock = new Clock() {
        @Override
        public long monotonicNanos() {
            monotonic += pauseAfterReading;
            return monotonic - pauseAfterReading;
        }

        @Override
        public long wallMillis() {
            monotonic += pauseAfterReading;
            return (monotonic - pauseAfterReading + offset) / MILLI / tickMillis * tickMillis;
        }
    };
    private final Suspensions suspensions = new Suspensions(clock);

    @Test
    void aSuspensionCountsOnce() {
        offset += 8 * SECOND;
        assertThat(suspensions.leaseNanos(clock)).isEqualTo(5 * SECOND);
        monotonic += SECOND;
        assertThat(suspensions.leaseNanos(clock)).isEqualTo(6 * SECOND);
    }

    @Test
    void aStepBackNeitherReturnsTimeNorHidesALaterSuspension() {
        offset -= 3_600 * SECOND;
        assertThat(suspensions.leaseNanos(clock)).isEqualTo(monotonic);
        offset += 8 * SECOND;
        assertThat(suspensions.leaseNanos(clock) - monotonic).isBetween(7_980 * MILLI, 8 * SECOND);
    }

    @Test
    void neitherACoarseWallClockNorAPausedThreadCountsAsASuspension() {
        tickMillis = 16;
        for (int reading = 0; reading < 10_000; reading++) {
            pauseAfterReading = reading % 7 == 0 ? SECOND : 333_333;
            suspensions.leaseNanos(clock);
        }
        assertThat(suspensions.lostNanos()).isZero();
    }
}
