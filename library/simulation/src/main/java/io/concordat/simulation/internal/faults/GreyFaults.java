package io.concordat.simulation.internal.faults;

import static io.concordat.simulation.internal.faults.FaultContext.MILLI;

import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.clients.SimulatedClient;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.GreyFault;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.List;

/** Half breaks hosts, at a pace of its own: such a fault is rare, and outlasts the timeouts of the kernel. */
final class GreyFaults {
    private final FaultContext context;
    private final SimulatedCluster cluster;
    private final RandomSource random;
    private final RandomSource schedule;
    private final List<GreyFault> kinds;

    GreyFaults(FaultContext context) {
        this.context = context;
        this.cluster = context.cluster;
        this.random = context.random;
        this.schedule = random.split();
        this.kinds = cluster.plan.greyFaults.stream().sorted().toList();
    }

    /** Lets time pass, if the seed allows an episode. */
    void runEpisode(List<SimulatedClient> clients) {
        GreyEpisode episode = new GreyEpisode(cluster, clients);
        if (episode.possible() && episode.awaitReadiness()) {
            context.next(schedule.split(), () -> {
                SimulatedNode node = context.chooseNode();
                episode.run(chooseFault(node), node);
            });
        }
    }

    private GreyFault chooseFault(SimulatedNode node) {
        GreyFault kind = kinds.get(random.below(kinds.size()));
        context.count(kind.word(), node);
        return kind;
    }

    void begin() {
        cluster.time.after(schedule.between(100, 12_000) * MILLI, null, Activity.FAULT, () -> {
            if (!context.over()) {
                context.next(schedule.split(), this::injectAny);
                begin();
            }
        });
    }

    private void injectAny() {
        SimulatedNode node = context.chooseNode();
        GreyFault kind = chooseFault(node);
        switch (kind) {
            // Most commands of a seed are small, so the limit is often far below a real MTU.
            case WRONG_MTU -> cluster.network.loseFramesAbove(node.number, (int) random.between(300, 1_450));
            case WORN_DISK -> node.disk.faults().delayNanos = random.between(30, 400) * MILLI;
            case THIN_UPLINK -> cluster.network.limitUplink(node.number, random.between(16_000, 500_000));
            case SILENT_HOST -> {
                cluster.network.silence(node.number);
                if (random.chance(0.5)) {
                    node.cutPower();
                    context.restart(node, 1_000, 15_000);
                }
            }
        }
        context.later(2_000, 15_000, () -> heal(cluster, kind, node));
    }

    static void heal(SimulatedCluster cluster, GreyFault kind, SimulatedNode node) {
        switch (kind) {
            case WRONG_MTU -> cluster.network.loseFramesAbove(node.number, 0);
            case WORN_DISK -> node.disk.faults().delayNanos = 0;
            case THIN_UPLINK -> cluster.network.limitUplink(node.number, 0);
            case SILENT_HOST -> cluster.network.endSilence(node.number);
        }
    }
}
