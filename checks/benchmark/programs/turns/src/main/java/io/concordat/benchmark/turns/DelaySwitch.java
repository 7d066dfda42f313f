package io.concordat.benchmark.turns;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;

/** Slows down the syncs, reads and packets of all processes of a run. */
final class DelaySwitch {
    private @Nullable Process wire;

    /** Returns after the {@link Delays#adaptation}. The round trip may only grow from call to call. */
    void set(Delays delays) throws IOException, InterruptedException {
        Files.writeString(Plan.path("delay-switch"), "");
        if (delays.slowReads()) {
            ColdFiles.mark(Plan.path("data"));
        }
        if (delays.roundTripMillis() > 0) {
            if (wire == null) {
                wire = new Children()
                        .start(new ProcessBuilder(Plan.text("wire")).redirectError(ProcessBuilder.Redirect.INHERIT));
                if (wire.inputReader(StandardCharsets.US_ASCII).readLine() == null) {
                    throw new IOException("this kernel cannot delay the packets; measure without --round-trip");
                }
            }
            wire.outputWriter(StandardCharsets.US_ASCII)
                    .append(delays.roundTripMillis() + "\n")
                    .flush();
        }
        Thread.sleep(delays.adaptation().toMillis());
    }
}
