package io.concordat.simulation.internal.restore;

import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.plan.ChangeKind;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.world.SimulatedWorld;

/**
 * Some seeds also run a {@link Lineage}. It has clusters of its own, because the invariants of the main run rightly
 * forbid what a restore does: it takes back acknowledged commands.
 */
public final class SeededRestores {
    /** A random source of its own, so that the main run of a seed does not depend on it. */
    private static final long OWN_SEED = 0x726573746F7265L;

    private static final double SHARE = 0.25;

    private SeededRestores() {}

    public static void run(SimulatedWorld world, long seed) {
        SimulationPlan plan = world.plan;
        RandomSource random = new SeededRandom(seed ^ OWN_SEED);
        if (!plan.services || !plan.possibleChanges().contains(ChangeKind.ADD_GROUP) || !random.chance(SHARE)) {
            return;
        }
        Surroundings surroundings =
                new Surroundings(random, plan.signatures::signer, plan.signatures.verifier(), world.invariants.checks);
        Lineage lineage = new Lineage(surroundings, plan.protocol.name());
        lineage.run().forEach((step, times) -> {
            world.tally.countInHandovers(step, times);
            world.tracer.line(0, step, Long.toString(times));
        });
        world.time.fold(lineage.traceHash());
    }
}
