package io.concordat.simulation.internal.faults;

import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.Stops;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.List;

/**
 * Stops one node or all of them in an orderly way, at a pace of its own. Other faults may strike during a stop. Half of
 * the nodes start again with changed code, so that only their saved states lead to the right results.
 */
final class StopFaults {
    private final FaultContext context;
    private final SimulatedCluster cluster;
    private final RandomSource random;
    private final RandomSource schedule;

    StopFaults(FaultContext context) {
        this.context = context;
        this.cluster = context.cluster;
        this.random = context.random;
        this.schedule = random.split();
    }

    void begin() {
        cluster.time.after(schedule.between(100, 3_000) * FaultContext.MILLI, null, Activity.FAULT, () -> {
            if (!context.over()) {
                context.next(schedule.split(), this::stopSome);
                begin();
            }
        });
    }

    private void stopSome() {
        List<SimulatedNode> chosen = random.chance(0.2) ? cluster.nodes : List.of(context.chooseNode());
        for (SimulatedNode node : chosen) {
            if (node.host().isPresent() && !node.stopping()) {
                context.count(Stops.WORD, node);
                node.stop(context.step(() -> restart(node)));
            }
        }
    }

    private void restart(SimulatedNode node) {
        if (random.chance(0.5)) {
            node.changeCode();
        }
        context.restart(node, 5, 1_000);
    }
}
