package io.concordat.benchmark.turns;

import io.concordat.benchmark.load.Operation;
import java.time.Duration;

/** How much longer than on this machine each sync and each round trip takes, and whether reads of old data wait. */
record Delays(int syncMillis, int roundTripMillis, boolean slowReads) {
    static final Delays NONE = new Delays(0, 0, false);
    static final Delays SLOW_READS = new Delays(0, 0, true);

    boolean affect(Operation operation) {
        if (slowReads) {
            // The delay ignores the kernel's read-ahead, so it is too harsh for a scan.
            return operation != Operation.TRANSFER_BESIDE_QUERY;
        }
        return (syncMillis > 0 && operation.writes()) || (roundTripMillis > 0 && operation != Operation.LOCAL_READ);
    }

    /** For so long, a sender of Concordat takes a path that has become slower for a queue. */
    Duration adaptation() {
        return Duration.ofSeconds(leastWriteMicros() > 0 ? 30 : 0);
    }

    /** A write that is answered sooner has escaped a delay. */
    long leastWriteMicros() {
        return 1_000L * (syncMillis + roundTripMillis);
    }

    /** The end of a point's label. */
    String suffix() {
        return (syncMillis > 0 ? ", sync +" + syncMillis + " ms" : "")
                + (roundTripMillis > 0 ? ", round trip +" + roundTripMillis + " ms" : "")
                + (slowReads ? ", read +0.5 ms" : "");
    }
}
