package io.concordat.simulation.internal.faults;

import static io.concordat.simulation.internal.faults.FaultContext.MILLI;

import io.concordat.config.internal.FaultModel;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.cpu.Cores;
import io.concordat.simulation.internal.cpu.CpuFault;
import io.concordat.simulation.internal.cpu.Load;
import io.concordat.simulation.internal.cpu.MachineCpu;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.List;

/**
 * Injects the faults of the CPUs, at a pace of their own: they must last for some request timeouts to have an effect.
 * They spare Byzantine replicas, whose work is free.
 */
final class CpuFaults {
    private static final int WORST_SLOWDOWN = 20;

    private final FaultContext context;
    private final SimulatedCluster cluster;
    private final RandomSource random;
    private final RandomSource schedule;
    private final List<CpuFault> kinds;
    private final boolean mild;
    private boolean sharing;

    CpuFaults(FaultContext context) {
        this.context = context;
        this.cluster = context.cluster;
        this.random = context.random;
        this.schedule = random.split();
        this.mild = cluster.plan.load != null && cluster.plan.load.mild();
        this.kinds = cluster.plan.cpuFaults.stream()
                .filter(kind -> !mild || kind != CpuFault.COLD_START)
                .sorted()
                .toList();
    }

    void begin() {
        cluster.time.after(schedule.between(100, 4_000) * MILLI, null, Activity.FAULT, () -> {
            if (!context.over()) {
                context.next(schedule.split(), this::injectAny);
                begin();
            }
        });
    }

    private void injectAny() {
        SimulatedNode node = context.chooseNode();
        switch (kinds.get(random.below(kinds.size()))) {
            case SLOW_CPU -> slowDown(node);
            case SHARED_CPU -> share();
            case COLD_START -> startCold(node);
        }
    }

    private void slowDown(SimulatedNode node) {
        node.cpu()
                .filter(cpu -> cpu.slowdown() == 1 && (!mild || staysMild(node)))
                .ifPresent(cpu -> {
                    context.count(CpuFault.SLOW_CPU.word(), node);
                    cpu.slowDown((int) random.between(2, mild ? Load.MILD_SLOWDOWN : WORST_SLOWDOWN));
                    context.later(1_000, 10_000, () -> cpu.slowDown(1));
                });
    }

    /** With more than f slow members, every PBFT quorum waits for one, and even a fast primary may lose its view. */
    private boolean staysMild(SimulatedNode next) {
        long slow = cluster.nodes.stream()
                .filter(node -> node.equals(next)
                        || node.cpu().filter(MachineCpu::isSlow).isPresent())
                .count();
        boolean pbft = ProtocolTraits.of(cluster.plan.protocol.name()).isByzantine();
        return !sharing && (!pbft || slow <= FaultModel.BYZANTINE.tolerated(cluster.nodes.size()));
    }

    private void share() {
        List<SimulatedNode> nodes = List.copyOf(cluster.nodes);
        int slowest = nodes.stream()
                .flatMap(node -> node.cpu().stream())
                .mapToInt(cpu -> cpu.slowdown() * cpu.cores() * nodes.size())
                .max()
                .orElse(0);
        if (sharing || (mild && slowest > Load.MILD_SLOWDOWN)) {
            return;
        }
        context.count(CpuFault.SHARED_CPU.word());
        sharing = true;
        Cores one = new Cores(cluster.time, 1);
        nodes.forEach(node -> node.cpu().ifPresent(cpu -> cpu.share(one)));
        context.later(2_000, 12_000, () -> {
            sharing = false;
            nodes.forEach(node -> node.cpu().ifPresent(cpu -> cpu.share(null)));
        });
    }

    /** A node may stay away for long, so that it returns with a lag. */
    private void startCold(SimulatedNode node) {
        if (random.chance(0.25)) {
            context.count(CpuFault.COLD_START.word());
            cluster.nodes.forEach(each -> restartCold(each, 1_500));
        } else if (node.up() && node.cpu().isPresent()) {
            context.count(CpuFault.COLD_START.word(), node);
            restartCold(node, random.chance(0.5) ? 1_500 : 15_000);
        }
    }

    private void restartCold(SimulatedNode node, long latestMillis) {
        node.cpu().ifPresent(cpu -> {
            node.crash();
            cpu.coolDown();
            context.restart(node, 50, latestMillis);
        });
    }
}
