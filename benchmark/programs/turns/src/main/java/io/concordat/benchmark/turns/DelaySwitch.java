package io.concordat.benchmark.turns;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Slows down the syncs and packets of all processes of a run. */
final class DelaySwitch {
    /** For so long, a sender of Concordat takes a path that has become slower for a queue. */
    static final Duration ADAPTATION = Duration.ofSeconds(30);

    private @Nullable Process wire;

    /** Returns after the {@link #ADAPTATION}. The round trip may only grow from call to call. */
    void set(Delays delays) throws IOException, InterruptedException {
        Files.writeString(Plan.path("delay-switch"), "");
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
        Thread.sleep(ADAPTATION.toMillis());
    }
}
