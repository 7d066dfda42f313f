package io.concordat.simulation.internal.plan;

import io.concordat.config.Settings;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.cpu.Costs;
import io.concordat.simulation.internal.cpu.CpuFault;
import io.concordat.simulation.internal.cpu.Load;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What a seed chooses about its CPUs. In some seeds work is free. In others it costs time, and the faults of the CPUs
 * join the other faults. A <em>busy</em> seed also has small machines under a {@link Load}, and must show progress.
 */
public final class SeededCpu {
    /** A random source of its own, so that a seed without CPUs is the same run whether or not they are allowed. */
    private static final long OWN_SEED = 0x637075L;

    private static final double BUSY = 0.125;
    private static final double WITH_FAULTS = 0.25;
    private static final int USUAL_CORES = 2;

    private SeededCpu() {}

    /** The plan of {@code seed}. */
    public static SimulationPlan of(SimulationPlan plan, long seed) {
        RandomSource random = new SeededRandom(seed ^ OWN_SEED);
        boolean busy = (random.chance(BUSY) || plan.cpuFaultsInEverySeed) && !plan.alwaysChanges();
        if (busy && !plan.cpuFaults.isEmpty()) {
            return plan.with(copy -> makeBusy(copy, random));
        }
        boolean faults = (random.chance(WITH_FAULTS) || plan.cpuFaultsInEverySeed) && !plan.cpuFaults.isEmpty();
        return plan.with(copy -> {
            copy.cpuFaults = faults ? plan.cpuFaults : Set.of();
            if (faults || plan.cores > 0 || plan.commandNanos > 0) {
                copy.costs = new Costs(1, plan.commandNanos);
                copy.cores = plan.cores > 0 ? plan.cores : USUAL_CORES;
            }
        });
    }

    private static void makeBusy(SimulationPlan plan, RandomSource random) {
        int groups = random.chance(0.2) ? (int) random.between(4, Load.CLIENTS) : 1;
        double largeShare = random.chance(0.3) ? (random.chance(0.5) ? 1 : 0.1) : 0;
        boolean mild = random.chance(0.25) && !plan.cpuFaults.equals(Set.of(CpuFault.COLD_START));
        int cores = groups > 1 ? USUAL_CORES : 1;
        plan.load = new Load(groups, largeShare, mild);
        plan.costs = new Costs(Load.SCALE, plan.commandNanos);
        plan.cores = plan.cores > 0 ? plan.cores : cores;
        plan.faults = mild ? Set.of() : plan.faults;
        plan.greyFaults = mild ? Set.of() : plan.greyFaults;
        plan.stops = mild ? Stops.NEVER : plan.stops;
        // Progress is promised for settings and states like those of production.
        plan.changes = Set.of();
        plan.varied = false;
        TreeMap<String, String> settings = new TreeMap<>(Map.of(
                "snapshot.every-commands", random.chance(0.5) ? "2000" : "1000000",
                "snapshot.trailing-log", "256MiB",
                "snapshot.transfer-rate", "64MiB",
                "pbft.checkpoint-interval", "64"));
        settings.putAll(plan.settings.values());
        plan.settings = Settings.of(settings);
    }
}
