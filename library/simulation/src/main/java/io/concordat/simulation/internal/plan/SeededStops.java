package io.concordat.simulation.internal.plan;

import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;

/** Whether a seed has orderly stops, and how its nodes start after them. */
public final class SeededStops {
    /** A random source of its own, so that a seed without stops is the same run whether or not they are allowed. */
    private static final long OWN_SEED = 0x73746F70L;

    private static final double WITH_STOPS = 0.3;

    private SeededStops() {}

    /** The plan of {@code seed}. */
    public static SimulationPlan of(SimulationPlan plan, long seed) {
        RandomSource random = new SeededRandom(seed ^ OWN_SEED);
        boolean stops = (random.chance(WITH_STOPS) && plan.stops == Stops.IN_SOME_SEEDS) || plan.stops == Stops.ALWAYS;
        return plan.with(copy -> {
            copy.stops = stops ? Stops.ALWAYS : Stops.NEVER;
            copy.savedStatesAreLarge = stops && random.chance(0.4);
        });
    }
}
