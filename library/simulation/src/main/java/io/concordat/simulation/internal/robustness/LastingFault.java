package io.concordat.simulation.internal.robustness;

import io.concordat.simulation.internal.byzantine.ByzantineKind;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import java.util.List;
import java.util.function.Consumer;

/**
 * A fault that never heals, with the cluster and the traffic in which it does the most harm.
 *
 * @param faulty the members that have it; member 1 is the first primary of the first group
 * @param behaviours the behaviours of each of them; empty if they follow the protocol
 * @param onset what happens besides when the fault begins
 */
public record LastingFault(
        String name,
        List<Integer> faulty,
        List<ByzantineKind> behaviours,
        Traffic traffic,
        Consumer<SimulatedCluster> onset) {
    /** The smallest cluster that tolerates it. */
    public int members() {
        return 3 * Math.max(1, faulty.size()) + 1;
    }

    LastingFault under(Traffic other) {
        return new LastingFault(name, faulty, behaviours, other, onset);
    }

    /** Backups are patient while a frame from the primary is in transit. */
    public LastingFault claimingTransit() {
        return new LastingFault(
                name + "+transit",
                faulty,
                behaviours,
                traffic,
                onset.andThen(cluster -> faulty.forEach(cluster.network::claimTransit)));
    }
}
