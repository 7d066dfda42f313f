package io.concordat.simulation.internal.faults;

import io.concordat.change.Configuration;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import java.util.function.UnaryOperator;

/** Values that are allowed and unwise. The cluster must go on serving and changing with them, also after the faults. */
final class HarmfulSettings {
    /** One way. The round trip is longer than the shortest election timeout. */
    private static final long DISTANCE_NANOS = 35 * FaultContext.MILLI;

    private final SimulatedCluster cluster;

    HarmfulSettings(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    /** The plan has priority, and the bounds on Byzantine primaries count on the usual timeouts. */
    boolean possible() {
        return cluster.plan.byzantineNodes == 0
                && cluster.plan.delayNanos == 0
                && cluster.plan.settings.values().keySet().stream().noneMatch(key -> key.matches("(raft|pbft)\\..*"));
    }

    /** Prepares the world for one of them, and returns the change. */
    UnaryOperator<Configuration> choose(RandomSource random) {
        if (random.chance(0.3)) {
            return next -> next.withSetting("snapshot.every-commands", "1").withSetting("snapshot.trailing-log", "1");
        }
        if (cluster.epochs.newest().roster().byzantine()) {
            return next -> next.withSetting("pbft.request-timeout", "100ms");
        }
        moveMembersApart();
        return next -> next.withSetting("raft.election-timeout", "50ms");
    }

    /** For the rest of the run. */
    private void moveMembersApart() {
        for (int from = 1; from <= cluster.machines.nodes(); from++) {
            for (int to = 1; to <= cluster.machines.nodes(); to++) {
                cluster.network.link(from, to).distance(DISTANCE_NANOS, cluster.plan.bytesPerSecond);
            }
        }
    }
}
