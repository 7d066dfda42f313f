package io.concordat.simulation.internal.faults;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.world.Configurations;
import io.concordat.simulation.internal.world.SimulatedWorld;
import java.util.List;
import java.util.function.UnaryOperator;

/** Decides when group 0 is upgraded to each later version of the user's machine. */
final class MachineUpgrades {
    private static final long MAX_CALM_NANOS = 5_000 * FaultContext.MILLI;

    private final SimulatedCluster cluster;
    private int scheduledAfter = -1;
    private long dueNanos;

    MachineUpgrades(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** Each version runs for a while. That time ignores the length of the run, which changes when a seed is shrunk. */
    void scheduleNext(RandomSource random) {
        if (scheduledAfter < done() && remain()) {
            scheduledAfter = done();
            dueNanos = cluster.time.now() + random.between(100, 3_000) * FaultContext.MILLI;
        }
    }

    boolean remain() {
        return done() < cluster.plan.upgrades.size();
    }

    int done() {
        return done(cluster.epochs.newest());
    }

    private static int done(Configuration configuration) {
        return Configurations.upgradesBefore(Configurations.build(group(configuration)));
    }

    private static GroupDefinition group(Configuration configuration) {
        return configuration.groups().get(SimulatedWorld.GROUP);
    }

    boolean isDue() {
        return scheduledAfter == done() && dueNanos <= cluster.time.now();
    }

    /**
     * An upgrade needs all voters, which most seeds would never allow. So random faults pause until it is decided. They
     * still meet its handover and the move to disk.
     */
    boolean needsCalm() {
        return isDue() && cluster.time.now() < dueNanos + MAX_CALM_NANOS;
    }

    /** The change to the version after the present one. A repeat changes nothing. */
    UnaryOperator<Configuration> next() {
        int wanted = done() + 1;
        List<String> build = List.of(Integer.toString(wanted * Configurations.BUILDS));
        return present -> done(present) >= wanted
                ? present
                : present.withGroup(group(present).with(List.of(), build));
    }
}
