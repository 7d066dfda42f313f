package io.concordat.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a program that preloads the library gets from the operating system. */
@Tag("slow")
@Tag("tool")
class InterposerTest {
    private static final Duration OFF = Duration.ofMinutes(40);

    @TempDir
    Path home;

    @Test
    void aClockIsShiftedAndTheFaultsAreCounted() throws Exception {
        Assumptions.assumeTrue(Interposer.missing(new HostCapabilities()).isEmpty(), "needs a C compiler");
        Interposer interposer = Interposer.make(home);
        assertThat(clock(interposer)).isBetween(Instant.now().minusSeconds(30), Instant.now());
        assertThat(interposer.count(1, Interposer.Fault.CLOCK_NANOS)).isZero();
        interposer.set(1, Interposer.Fault.CLOCK_NANOS, OFF.toNanos());
        Instant ahead = Instant.now().plus(OFF);
        assertThat(clock(interposer)).isBetween(ahead.minusSeconds(30), ahead.plusSeconds(30));
        assertThat(interposer.count(1, Interposer.Fault.CLOCK_NANOS)).isPositive();
        assertThat(interposer.count(1, Interposer.Fault.SYNC_ERROR)).isZero();
    }

    private static Instant clock(Interposer interposer) throws IOException, InterruptedException {
        ProcessBuilder date = new ProcessBuilder("date", "+%s");
        interposer.prepare(1, date);
        Process process = date.start();
        String said = new String(process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        return Instant.ofEpochSecond(Long.parseLong(said.strip()));
    }
}
