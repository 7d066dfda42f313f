package io.concordat.benchmark.turns;

import io.concordat.benchmark.load.Operation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;

/** How much longer than on this machine each sync and each round trip takes. */
record Delays(int syncMillis, int roundTripMillis) {
    static final Delays NONE = new Delays(0, 0);

    /** For so long, a sender of Concordat takes a path that has become slower for a queue. */
    static final Duration ADAPTATION = Duration.ofSeconds(30);

    boolean affect(Operation operation) {
        return (syncMillis > 0 && operation.writes()) || (roundTripMillis > 0 && operation != Operation.LOCAL_READ);
    }

    /** A write that is answered sooner has escaped a delay. */
    long leastWriteMicros() {
        return 1_000L * (syncMillis + roundTripMillis);
    }

    /** For all processes, until the run ends. Returns after the {@link #ADAPTATION}. */
    void switchOn() throws IOException, InterruptedException {
        Files.createFile(Plan.path("delay-switch"));
        if (roundTripMillis > 0) {
            Process wire = new Children()
                    .start(new ProcessBuilder(Plan.text("wire"), Integer.toString(roundTripMillis))
                            .redirectError(ProcessBuilder.Redirect.INHERIT));
            if (wire.inputReader(StandardCharsets.US_ASCII).readLine() == null) {
                throw new IOException("this kernel cannot delay the packets; measure without --round-trip");
            }
        }
        Thread.sleep(ADAPTATION.toMillis());
    }

    /** The end of a point's label. */
    String suffix() {
        return (syncMillis > 0 ? ", sync +" + syncMillis + " ms" : "")
                + (roundTripMillis > 0 ? ", round trip +" + roundTripMillis + " ms" : "");
    }
}
