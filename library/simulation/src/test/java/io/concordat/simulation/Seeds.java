package io.concordat.simulation;

import java.util.function.Predicate;

/** Tests with the tag "seeds" run a few seeds in every build, and more with {@code -Pnightly}. */
public final class Seeds {
    private Seeds() {}

    public static long last(long inEveryBuild, long nightly) {
        return Boolean.getBoolean("concordat.nightly") ? nightly : inEveryBuild;
    }

    /**
     * Runs the seeds 1 to {@code least}, and further ones up to {@code most} until they have covered {@code enough}.
     * Each must pass. What a seed covers changes with the code, so a fixed number would have to be much larger.
     */
    public static SimulationReport until(
            Simulation simulation, long least, long most, Predicate<SimulationReport> enough) {
        SimulationReport report = new SimulationReport();
        for (long seed = 1; seed <= least || (seed <= most && !enough.test(report)); seed++) {
            report.add(simulation.run(seed));
            if (!report.passed()) {
                // The replay explains the failure.
                simulation.seeds(seed, seed).run().orThrow();
                report.orThrow();
            }
        }
        return report;
    }
}
