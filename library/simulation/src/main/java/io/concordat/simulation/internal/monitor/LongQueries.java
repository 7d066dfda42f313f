package io.concordat.simulation.internal.monitor;

import io.concordat.api.Query;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.world.SimulatedWorld;

/** Lets a few queries of readers take so long that their clients repeat them. */
final class LongQueries {
    private static final double SHARE = 0.01;
    private static final long SHORTEST_NANOS = 1_500_000_000;
    private static final long SPREAD_NANOS = 1_500_000_000;

    private LongQueries() {}

    /** An ordered query is long at all members or at none, but they end it at different times. */
    static long nanosOf(Query query, int node, SimulatedWorld world) {
        // Without faults, and after them, invariants demand quick answers.
        if (world.onlyClientFaults() || world.time.now() >= world.plan.nanos) {
            return 0;
        }
        long seed = query.clusterNanos() ^ query.index() ^ query.bytes().toHex().hashCode();
        return new SeededRandom(seed).chance(SHARE)
                ? SHORTEST_NANOS + new SeededRandom(seed + node).nextLong(SPREAD_NANOS)
                : 0;
    }
}
