package io.concordat.simulation.internal.plan;

import io.concordat.runtime.HostRuntime.SeededRandom;
import java.util.Set;

/** Whether a seed has half-broken hosts. Their faults last so long that they would hide many others in every seed. */
public final class SeededGrey {
    /** A random source of its own, so that a seed without them is the same run whether or not they are allowed. */
    private static final long OWN_SEED = 0x67726579L;

    private static final double WITH_FAULTS = 0.25;

    private SeededGrey() {}

    /** The plan of {@code seed}. */
    public static SimulationPlan of(SimulationPlan plan, long seed) {
        boolean keeps = plan.greyFaultsInEverySeed || new SeededRandom(seed ^ OWN_SEED).chance(WITH_FAULTS);
        return keeps ? plan : plan.with(copy -> copy.greyFaults = Set.of());
    }
}
