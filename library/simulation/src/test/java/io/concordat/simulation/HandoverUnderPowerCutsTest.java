package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.TIMEOUT;
import static io.concordat.simulation.ScriptedChanges.plan;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.HandoverStep;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A handover survives the loss of power at any point, and no node takes its disk for damaged afterwards. */
@Tag("slow")
class HandoverUnderPowerCutsTest {
    private final List<String> starts = new ArrayList<>();

    /** PBFT entries have term 0, so the log of the new epoch ends "before" that of the old one. */
    @Test
    void aPowerCutAtAnyPointOfASwitchToPbftIsNoStateLoss() {
        Set<String> met = new TreeSet<>();
        for (long effects = 0; effects < 200; effects += 1 + effects / Seeds.last(4, 200)) {
            met.addAll(switchWithAPowerCut(HandoverStep.SIGNING, effects));
        }
        // The switch itself has so few effects that the sample above may pass over it.
        for (long effects = 0; effects < 4; effects++) {
            met.addAll(switchWithAPowerCut(HandoverStep.SWITCHING, effects));
        }
        // It may have none while its write waits for the sync.
        met.addAll(switchWithAPowerCut(
                HandoverStep.SWITCHING,
                (script, node) -> script.cluster.time.after(0, null, Activity.FAULT, () -> cutPower(node))));
        assertThat(starts).isNotEmpty().noneMatch(start -> start.contains("StateLoss"));
        assertThat(met)
                .contains(
                        "powercut-while-signing",
                        "powercut-while-collecting",
                        "powercut-while-switching",
                        "powercut-while-settling");
    }

    /** The disk had no room for the base of the new epoch, and a start must write it. */
    @Test
    void aNodeAtItsDiskReserveStartsAfterAHandover() {
        // The leader must keep its log, because a full disk takes no snapshot.
        ScriptedChanges script = traced(plan("raft", 3, Map.of("snapshot.every-commands", "1000000")));
        List<SimulatedNode> low = new ArrayList<>();
        script.atFirst(HandoverStep.SIGNING, node -> {
            node.disk.faults().low = true;
            low.add(node);
        });
        script.renew();
        SimulatedNode node = low.get(0);
        script.until("it runs in epoch 1", () -> node.runsIn(1));
        long later = script.cluster.time.now() + 500 * ScriptedChanges.MILLI;
        script.until("its writes are synced", () -> script.cluster.time.now() > later);

        node.cutPower();
        node.restartLater(ScriptedChanges.MILLI, ScriptedChanges.MILLI);

        script.until("it runs again", () -> node.up() && node.runsIn(1));
        assertThat(node.disk.faults().low).isTrue();
        node.disk.faults().low = false;
        script.heals();
    }

    /** PBFT executes a batch before its decision is synced. */
    @ParameterizedTest
    @ValueSource(strings = {"SIGNING", "COLLECTING", "SWITCHING", "SETTLING"})
    void allMachinesLoseTheirPowerInOneStep(HandoverStep step) {
        ScriptedChanges script = traced(plan("pbft"));
        script.atFirst(
                step,
                first -> script.cluster.time.after(
                        0, null, Activity.FAULT, () -> script.cluster.nodes.forEach(SimulatedNode::cutPower)));
        CompletableFuture<?> unused = script.administrator.renew(TIMEOUT);
        script.until("the power is cut", () -> !script.cluster.node(1).up());

        script.heals();

        assertThat(script.epoch()).isEqualTo(2);
        assertThat(starts).noneMatch(start -> start.contains("StateLoss"));
    }

    /** The others need the old protocol of that replica to reach the end of the epoch. */
    @Test
    void allMoveOnWhenOneReplicaHasTheDecisionAndAnotherFallsSilent() {
        ScriptedChanges script = traced(plan("pbft"));
        script.atFirst(
                HandoverStep.SIGNING,
                first -> script.cluster.time.after(0, null, Activity.FAULT, () -> {
                    script.cluster.node(first.number % 4 + 1).cutPower();
                    for (SimulatedNode one : script.cluster.nodes) {
                        script.cluster.nodes.forEach(other -> script.cluster.network.reset(one.number, other.number));
                    }
                }));

        assertThat(script.renew().epoch()).isOne();

        assertThat(script.cluster.nodes).filteredOn(SimulatedNode::up).hasSize(3);
        script.heals();
    }

    /** Returns what the faults have met. */
    private Set<String> switchWithAPowerCut(HandoverStep from, long effects) {
        return switchWithAPowerCut(
                from, (script, node) -> node.incarnation().crashAfter(effects, () -> cutPower(node)));
    }

    private static void cutPower(SimulatedNode node) {
        node.cutPower();
        node.restartLater(ScriptedChanges.MILLI, ScriptedChanges.MILLI);
    }

    private Set<String> switchWithAPowerCut(HandoverStep from, BiConsumer<ScriptedChanges, SimulatedNode> arm) {
        ScriptedChanges script = traced(plan("raft", 4, Map.of("snapshot.every-commands", "2")));
        script.atFirst(from, node -> arm.accept(script, node));

        script.change(next -> next.withProtocol("pbft"));

        script.run.clients.forEach(client -> client.rest(true));
        script.until("all run in epoch 1", () -> script.cluster.nodes.stream()
                .allMatch(node -> node.runsIn(1) && !node.incarnation().crashArmed()));
        return script.cluster.tally.handovers.keySet();
    }

    private ScriptedChanges traced(SimulationPlan plan) {
        Trace trace = (nanos, process, what, detail) -> {
            if (what.equals("start")) {
                starts.add(detail);
            }
        };
        return ScriptedChanges.withGroups(plan.with(p -> p.trace = trace), 1);
    }
}
