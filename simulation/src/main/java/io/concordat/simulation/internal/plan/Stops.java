package io.concordat.simulation.internal.plan;

import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;

/** Which seeds have the fault {@code stop}, an orderly stop of nodes. */
public enum Stops {
    NEVER,
    IN_SOME_SEEDS,
    ALWAYS;

    public static final String WORD = "stop";

    /** A random source of its own, so that a seed without stops is the same run whether or not they are allowed. */
    private static final long OWN_SEED = 0x73746F70L;

    private static final double WITH_STOPS = 0.3;

    /** The plan of {@code seed}. */
    public static SimulationPlan of(SimulationPlan plan, long seed) {
        RandomSource random = new SeededRandom(seed ^ OWN_SEED);
        boolean stops = (random.chance(WITH_STOPS) && plan.stops == IN_SOME_SEEDS) || plan.stops == ALWAYS;
        return plan.with(copy -> {
            copy.stops = stops ? ALWAYS : NEVER;
            copy.savedStatesAreLarge = stops && random.chance(0.4);
        });
    }
}
