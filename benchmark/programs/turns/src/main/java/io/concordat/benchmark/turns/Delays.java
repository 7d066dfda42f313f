package io.concordat.benchmark.turns;

import io.concordat.benchmark.load.Operation;

/** How much longer than on this machine each sync and each round trip takes. */
record Delays(int syncMillis, int roundTripMillis) {
    static final Delays NONE = new Delays(0, 0);

    boolean affect(Operation operation) {
        return (syncMillis > 0 && operation.writes()) || (roundTripMillis > 0 && operation != Operation.LOCAL_READ);
    }

    /** A write that is answered sooner has escaped a delay. */
    long leastWriteMicros() {
        return 1_000L * (syncMillis + roundTripMillis);
    }

    /** The end of a point's label. */
    String suffix() {
        return (syncMillis > 0 ? ", sync +" + syncMillis + " ms" : "")
                + (roundTripMillis > 0 ? ", round trip +" + roundTripMillis + " ms" : "");
    }
}
