package io.concordat.simulation.internal.faults;

import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.FaultKind;
import io.concordat.simulation.internal.plan.HandoverStep;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Aims crashes and power cuts at the steps of a handover. These last a millisecond, so chance would miss them. */
public final class HandoverCrashes {
    private final FaultContext context;
    private final SimulatedCluster cluster;
    private final RandomSource random;
    private @Nullable Aim aim;

    private enum Victims {
        ONE,
        /** Each node when it reaches the step. */
        EACH,
        /** All nodes at once, when one reaches the step. */
        ALL
    }

    /** {@code struck}: the nodes that this aim has met. */
    private record Aim(HandoverStep step, Set<Integer> struck, Consumer<SimulatedNode> strike) {}

    HandoverCrashes(FaultContext context) {
        this.context = context;
        this.cluster = context.cluster;
        this.random = context.random;
        cluster.onHandoverStep(this::reached);
    }

    /** False for crashes of a process, true for power cuts; what the plan has selected. */
    public static List<Boolean> selected(SimulationPlan plan) {
        List<Boolean> kinds = new ArrayList<>();
        if (plan.faults.contains(FaultKind.CRASH) || plan.faults.contains(FaultKind.CRASH_MID_STEP)) {
            kinds.add(false);
        }
        if (plan.faults.contains(FaultKind.POWERCUT) || plan.faults.contains(FaultKind.POWERCUT_MID_STEP)) {
            kinds.add(true);
        }
        return kinds;
    }

    /** As a part of the current fault, which is a change: its handover may meet crashes. */
    void aimAtNext(double chance) {
        List<Boolean> kinds = selected(cluster.plan);
        List<SimulatedNode> damaged =
                cluster.nodes.stream().filter(SimulatedNode::learnerWithLoss).toList();
        if (!kinds.isEmpty() && !damaged.isEmpty() && random.chance(0.7)) {
            aimAtLearners(damaged, kinds.get(random.below(kinds.size())));
            return;
        }
        if (kinds.isEmpty() || !random.chance(chance)) {
            aim = null;
            return;
        }
        boolean power = kinds.get(random.below(kinds.size()));
        Victims victims = any(Victims.values());
        double share = victims == Victims.EACH ? 1 : 0.5;
        Consumer<Runnable> asThisFault = context.steps();
        aim = new Aim(
                any(HandoverStep.values()),
                new TreeSet<>(),
                node -> asThisFault.accept(() -> {
                    if (random.chance(share)) {
                        aim = victims == Victims.EACH ? aim : null;
                        arm(node, victims == Victims.ALL, power);
                    }
                }));
    }

    /** A learner reaches no step of its own between its READY and its promotion, so the first voter gives the sign. */
    private void aimAtLearners(List<SimulatedNode> learners, boolean power) {
        Consumer<Runnable> asThisFault = context.steps();
        aim = new Aim(
                HandoverStep.SIGNING,
                new TreeSet<>(),
                voter -> asThisFault.accept(() -> {
                    aim = null;
                    learners.stream()
                            .filter(node -> node.up() && !node.incarnation().crashArmed())
                            .forEach(node -> arm(node, false, power));
                }));
    }

    private <T> T any(T[] values) {
        return values[random.below(values.length)];
    }

    private void reached(SimulatedNode node, HandoverStep step) {
        Aim current = aim;
        if (current != null
                && current.step == step
                && !context.over()
                && !node.incarnation().crashArmed()
                && current.struck.add(node.number)) {
            current.strike.accept(node);
        }
    }

    private void arm(SimulatedNode node, boolean all, boolean power) {
        long effects = random.nextLong(random.chance(0.5) ? 3 : 20);
        node.incarnation().crashAfter(effects, context.step(() -> {
            for (SimulatedNode victim : all ? cluster.nodes : List.of(node)) {
                if (victim.up()) {
                    context.crash(kind(power), victim, power);
                }
            }
        }));
    }

    private FaultKind kind(boolean power) {
        FaultKind midStep = power ? FaultKind.POWERCUT_MID_STEP : FaultKind.CRASH_MID_STEP;
        return cluster.plan.faults.contains(midStep) ? midStep : power ? FaultKind.POWERCUT : FaultKind.CRASH;
    }
}
