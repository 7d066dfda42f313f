package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.TIMEOUT;
import static io.concordat.simulation.ScriptedChanges.plan;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.disk.SimulatedDisk;
import io.concordat.simulation.internal.machines.Table;
import io.concordat.simulation.internal.machines.TableWorkload;
import io.concordat.simulation.internal.plan.ChangeKind;
import io.concordat.simulation.internal.plan.HandoverStep;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.Configurations;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups come and go while members crash. Healing checks that nothing of a removed group is left. */
@Tag("slow")
class RemovedGroupsTest {
    private static ScriptedChanges withOneTenant(String protocol) {
        return withOneTenant(plan(protocol));
    }

    private static ScriptedChanges withOneTenant(SimulationPlan plan) {
        ScriptedChanges script =
                ScriptedChanges.withGroups(plan.with(each -> each.changes = Set.of(ChangeKind.REMOVE_GROUP)), 1);
        script.change(next -> created(next.withType(Configurations.TYPE, "0")));
        script.pass(1_000);
        return script;
    }

    private static Configuration created(Configuration next) {
        GroupDefinition group =
                new GroupDefinition(next.lastGroup() + 1, "acme", List.of(), List.of("0"), next.epoch());
        return next.withGroups(List.of(group), Configurations.TYPE, next.groupFloor());
    }

    private static Configuration removed(Configuration next) {
        return next.withoutGroups(next.group("acme").stream().toList(), next.groupFloor() + 100_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void oneMemberIsAwayAndTheOthersLoseTheirPowerWhileANameReturns(String protocol) {
        ScriptedChanges script = withOneTenant(protocol);
        SimulatedNode away = script.cluster.node(3);
        away.crash();
        script.change(RemovedGroupsTest::removed);
        script.change(RemovedGroupsTest::created);
        script.pass(1_000);
        script.atFirst(
                HandoverStep.SETTLING,
                first -> script.cluster.time.after(0, null, Activity.FAULT, () -> {
                    script.administrator.kill();
                    script.cluster.nodes.forEach(SimulatedNode::cutPower);
                }));
        CompletableFuture<?> unused = script.administrator.change(RemovedGroupsTest::removed, TIMEOUT);
        script.until("the power is cut", () -> !script.cluster.node(1).up());
        assertThat(script.cluster.node(1).leftovers()).containsExactly(2);
        assertThat(away.leftovers()).containsExactly(1);
        script.cluster.nodes.forEach(SimulatedNode::start);
        script.change(RemovedGroupsTest::created);
        script.heals();
    }

    @Test
    void aStoreThatHasOutlivedItsDiskStaysUntilTheOperatorDiscardsTheOtherLog() {
        TableWorkload table = new TableWorkload(
                new Table(Table.Home.KEYED_STORE, 24, 16, false, 0.2, Long.MAX_VALUE), Workload.registers());
        ScriptedChanges script = withOneTenant(plan("raft").with(each -> {
            each.workload = table.workload();
            each.perMember = table::machinesOfOneMember;
        }));
        script.renew();
        script.pass(1_000);
        SimulatedNode node = script.cluster.node(3);
        node.crash();
        node.disk.wipe();
        node.lostState();
        node.start();
        script.until("the node has its state again", node::intact);
        script.change(RemovedGroupsTest::removed);
        script.pass(1_000);
        assertThat(node.leftovers()).containsExactly(1);
        assertThat(script.cluster.node(1).leftovers()).isEmpty();
        script.heals();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aCopyBesideANewerStoreWaitsForTheOthers(String protocol) {
        TableWorkload table = new TableWorkload(
                new Table(Table.Home.KEYED_STORE, 24, 16, false, 0.2, Long.MAX_VALUE), Workload.registers());
        ScriptedChanges script = withOneTenant(plan(protocol).with(each -> {
            each.workload = table.workload();
            each.perMember = table::machinesOfOneMember;
        }));
        script.renew();
        script.pass(1_000);
        SimulatedNode node = script.cluster.node(3);
        script.cluster.nodes.forEach(SimulatedNode::crash);
        SimulatedDisk.Image copy = node.disk.image();
        // No peer sees this run, so only the store shows it.
        node.start();
        script.pass(500);
        node.crash();
        node.disk.restore(copy, false);
        node.lostState();
        node.start();
        script.pass(500);
        assertThat(node.host().orElseThrow().conditions().toString()).contains("other-log", "group main: recovery");

        script.cluster.nodes.stream().filter(each -> !each.up()).forEach(SimulatedNode::start);
        script.until("the others have confirmed its log", node::intact);
        script.heals();
    }

    /** The copy says that the group is new here, but the member has run it since. */
    @Test
    void aRollbackToWhenAGroupWasBeingAddedCostsItsPromisesToo() {
        ScriptedChanges script = withOneTenant("raft");
        script.change(RemovedGroupsTest::removed);
        SimulatedNode node = script.cluster.node(3);
        script.pass(1_000);
        EpochHistory known = node.files.history();
        SimulatedDisk.Image copy = node.disk.image();
        CompletableFuture<?> creation = script.administrator.change(RemovedGroupsTest::created, TIMEOUT);
        while (node.monitor.handoverStep() != HandoverStep.SWITCHING && !creation.isDone()) {
            copy = node.disk.groups().contains(2) ? node.disk.image() : copy;
            script.cluster.time.runUntil(script.cluster.time.now() + 5_000);
        }
        assertThat(copy.slots()).containsKey(2);
        script.await(creation);
        script.pass(1_000);
        node.crash();
        node.start();
        script.until("the member runs the new group", node::intact);
        script.pass(2_000);

        // A leader that remembers what the member has acknowledged would notice the loss for it.
        script.cluster.nodes.forEach(SimulatedNode::crash);
        node.disk.restore(copy, false);
        node.lostState();
        node.rolledBack();
        node.files.forgetEpochs();
        node.files.learned(known);
        script.cluster.nodes.forEach(SimulatedNode::start);

        script.until("each of its groups has recovered", node::intact);
        script.heals();
    }

    @Test
    void aGroupThatAMemberHasOnlyBegunToAddIsErasedWithoutAnotherRestart() {
        ScriptedChanges script = withOneTenant("raft");
        script.change(RemovedGroupsTest::removed);
        SimulatedNode node = script.cluster.node(3);
        CompletableFuture<?> creation = script.administrator.change(RemovedGroupsTest::created, TIMEOUT);
        long deadline = script.cluster.time.now() + TIMEOUT.toNanos();
        while (!node.disk.groups().contains(2) && script.cluster.time.now() < deadline) {
            script.cluster.time.runUntil(script.cluster.time.now() + 20_000);
        }
        node.crash();
        script.await(creation);
        script.change(RemovedGroupsTest::removed);
        script.renew();
        assertThat(node.leftovers()).contains(2);
        node.start();
        script.heals();
    }
}
