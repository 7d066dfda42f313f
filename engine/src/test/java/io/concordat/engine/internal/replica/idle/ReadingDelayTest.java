package io.concordat.engine.internal.replica.idle;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.runtime.HostRuntime.Clock;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

class ReadingDelayTest {
    private static final long MILLI = 1_000_000;

    private final ArrayDeque<Runnable> ioThread = new ArrayDeque<>();
    private long now = -7_000 * MILLI;
    private final ReadingDelay delay = new ReadingDelay(
            new Clock() {
                @Override
                public long monotonicNanos() {
                    return now;
                }

                @Override
                public long wallMillis() {
                    return 0;
                }
            },
            ioThread::add);

    private long millisAfter(long millis) {
        now += millis * MILLI;
        delay.measure();
        return delay.nanos() / MILLI;
    }

    @Test
    void aDelayCountsWhileItLastsAndForAsLongAgain() {
        assertThat(millisAfter(0)).isZero();
        assertThat(millisAfter(300)).isEqualTo(300);
        ioThread.remove().run();

        assertThat(millisAfter(299)).isEqualTo(300);
        ioThread.remove().run();
        assertThat(millisAfter(1)).isZero();
    }

    @Test
    void aReplicaThatRestsWakesNoIoThread() {
        assertThat(delay.nanos()).isZero();
        assertThat(ioThread).isEmpty();
    }

    @Test
    void anIoThreadThatHangsGetsOneTask() {
        for (int tick = 0; tick < 100; tick++) {
            millisAfter(10);
        }

        assertThat(ioThread).hasSize(1);
    }

    @Test
    void anIoThreadThatKeepsUpIsWokenTwentyTimesASecond() {
        int woken = 0;
        for (int tick = 0; tick < 1_000; tick++) {
            assertThat(millisAfter(1)).isZero();
            while (!ioThread.isEmpty()) {
                ioThread.remove().run();
                woken++;
            }
        }

        assertThat(woken).isEqualTo(20);
    }
}
