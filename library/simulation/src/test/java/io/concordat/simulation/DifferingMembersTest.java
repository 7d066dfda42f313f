package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.plan;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Condition;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.faults.DifferingMembers;
import io.concordat.simulation.internal.machines.Table;
import io.concordat.simulation.internal.machines.Table.Home;
import io.concordat.simulation.internal.machines.TableWorkload;
import io.concordat.simulation.internal.monitor.StateDamage;
import io.concordat.simulation.internal.plan.HandoverStep;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.world.Configurations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member with other files or a damaged state, under all invariants of the simulator. */
@Tag("slow")
class DifferingMembersTest {
    private static StateDamage damage(SimulatedNode node) {
        return node.monitor.damage;
    }

    private static SimulatedNode outvote(ScriptedChanges script, SimulatedNode node) {
        damage(node).inflict(1);
        script.until("it is outvoted", damage(node)::outvoted);
        assertThat(damage(node).present()).isEqualTo(1);
        return node;
    }

    private static void awaitRepair(ScriptedChanges script) {
        script.until("all states are right", () -> script.cluster.nodes.stream()
                .allMatch(node -> node.intact() && !node.hasDamagedState()));
    }

    private static void endsEqual(ScriptedChanges script) {
        awaitRepair(script);
        script.cluster.invariants.states.repaired(script.cluster.nodes.stream()
                .mapToLong(node -> script.cluster.invariants.execution.applied(node.number))
                .max()
                .orElseThrow());
        script.heals();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aLeaderWithADamagedStateHandsOverAndRepairsItself(String protocol) {
        ScriptedChanges script = ScriptedChanges.withGroups(plan(protocol), 1);
        SimulatedNode node = outvote(script, script.leader());

        script.pass(300);

        assertThat(script.leader()).isNotSameAs(node);
        endsEqual(script);
    }

    @ParameterizedTest
    @CsvSource({"raft, false", "pbft, false", "pbft, true"})
    void aRestartInIsolationDoesNotMakeAMemberForgetThatItDiffers(String protocol, boolean lowDisk) {
        ScriptedChanges script = ScriptedChanges.withGroups(plan(protocol), 1);
        script.cluster.node(2).disk.faults().low = lowDisk;
        SimulatedNode node = outvote(script, script.cluster.node(2));
        script.isolate(node, true);
        script.pass(200);

        node.cutPower();
        node.start();
        script.pass(3_000);

        assertThat(damage(node).outvoted()).isTrue();
        script.isolate(node, false);
        node.disk.faults().low = false;
        awaitRepair(script);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void anOutvotedMemberTakesTheBaseOfTheNextEpochFromTheOthers(String protocol) {
        ScriptedChanges script = ScriptedChanges.withGroups(plan(protocol), 1);
        SimulatedNode node = outvote(script, script.cluster.node(2));

        script.renew();
        script.until("it runs in the next epoch", () -> node.runsIn(1));

        assertThat(damage(node).present()).isZero();
        awaitRepair(script);
    }

    /** Without snapshots, so that a restart executes all commands again. A quorum has confirmed their result. */
    private static ScriptedChanges withConfirmedLog(String protocol, Consumer<ScriptedChanges> before) {
        Map<String, String> settings = Map.of("snapshot.every-commands", "1000000", "pbft.checkpoint-interval", "16");
        ScriptedChanges script = ScriptedChanges.withGroups(plan(protocol, plan(protocol).nodes, settings), 1);
        before.accept(script);
        script.pass(200);
        script.run.clients.forEach(client -> client.rest(true));
        script.pass(4_000);
        return script;
    }

    private static void restartWithChangedCode(List<SimulatedNode> nodes) {
        nodes.forEach(SimulatedNode::crash);
        nodes.forEach(node -> damage(node).inflict(1));
        nodes.forEach(SimulatedNode::start);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void twoMembersWhoseReplayDiffersAreRepairedByTheOthers(String protocol) {
        ScriptedChanges script = withConfirmedLog(protocol, unchanged -> {});

        restartWithChangedCode(script.cluster.nodes.subList(0, 2));

        awaitRepair(script);
        assertThat(damage(script.cluster.node(3)).returns()).isZero();
        script.run.clients.forEach(client -> client.rest(false));
        endsEqual(script);
    }

    @Test
    void aMemberThatWasAwayDoesNotSpreadTheResultsOfChangedCode() {
        ScriptedChanges script =
                withConfirmedLog("raft", early -> early.cluster.node(3).crash());

        restartWithChangedCode(script.cluster.nodes);
        script.pass(15_000);

        assertThat(script.cluster.nodes)
                .allSatisfy(node -> assertThat(node.host().orElseThrow().conditions())
                        .extracting(Condition::code)
                        .contains(Condition.STATES_DIFFER));
    }

    private static ScriptedChanges withTable(SimulationPlan usual, Table table) {
        return ScriptedChanges.withGroups(planWithTable(usual, table), 1);
    }

    private static SimulationPlan planWithTable(SimulationPlan usual, Table table) {
        return usual.with(copy -> {
            TableWorkload both = new TableWorkload(table, copy.workload);
            copy.workload = both.workload();
            copy.perMember = both::machinesOfOneMember;
        });
    }

    /**
     * A state that fits into one leaf has only one shape. No client uses the table: a removed row is credited to
     * the client that uses the most, so surplus keys would leave a lasting difference in the contents.
     */
    private static ScriptedChanges withSeveralLeaves(String protocol, Map<String, String> settings) {
        Table table = new Table(Home.KEYED_STATE, 64, 8, true, 0, Long.MAX_VALUE);
        SimulationPlan usual = plan(protocol, plan(protocol).nodes, settings);
        SimulationPlan plan = planWithTable(usual, table)
                .with(copy -> copy.workload = new Workload(
                        copy.workload.machine(),
                        usual.workload.command(),
                        usual.workload.query(),
                        copy.workload.model()));
        return ScriptedChanges.withGroups(plan, 1);
    }

    /** Leaves node 2 with the contents of the others, in a tree of another shape. */
    private static SimulatedNode reshape(ScriptedChanges script) {
        SimulatedNode node = script.cluster.node(2);
        script.pass(40);
        // A key after each row of the table. If all are at one place, their removal may restore the former shape.
        damage(node)
                .inflictPassing(
                        1,
                        row -> new ByteWriter(7)
                                .raw(Bytes.utf8("mr"))
                                .u32(row)
                                .u8(0)
                                .toBytes(),
                        () -> true);
        script.until(
                "the keys are added and removed",
                () -> !damage(node).pending() && damage(node).present() == 0);
        return node;
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aMemberWhoseTreeAloneDiffersIsOutvotedByStateHashesAndRepaired(String protocol) {
        Map<String, String> snapshots = Map.of("snapshot.every-commands", "100");
        ScriptedChanges script = withSeveralLeaves(protocol, snapshots);
        SimulatedNode node = reshape(script);

        script.until("it is outvoted", damage(node)::outvoted);

        endsEqual(script);
    }

    /** No transfer ends within a test, so no state is replaced. */
    private static ScriptedChanges withoutRepairs(String protocol, String snapshotEvery) {
        Map<String, String> settings = Map.of("snapshot.transfer-rate", "1B", "snapshot.every-commands", snapshotEvery);
        return withSeveralLeaves(protocol, settings);
    }

    private static void staysOutvoted(ScriptedChanges script, SimulatedNode node) {
        script.run.clients.forEach(client -> client.rest(true));
        int before = damage(node).returns();
        script.pass(5_000);
        assertThat(damage(node).outvoted()).isTrue();
        assertThat(damage(node).returns()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void equalFingerprintsDoNotConfirmAStateThatWasNotReplaced(String protocol) {
        ScriptedChanges script = withoutRepairs(protocol, "100");
        SimulatedNode node = reshape(script);

        script.until("it is outvoted", damage(node)::outvoted);

        staysOutvoted(script, node);
    }

    @Test
    void equalFingerprintsDoNotConfirmADifferingSnapshotAfterARestart() {
        ScriptedChanges script = withoutRepairs("raft", "100");
        SimulatedNode node = reshape(script);
        script.until("it is outvoted", damage(node)::outvoted);
        script.run.clients.forEach(client -> client.rest(true));
        script.pass(300);

        script.cluster.nodes.forEach(SimulatedNode::crash);
        // One peer can complete a quorum for this member, but cannot outvote it.
        script.cluster.node(1).start();
        node.start();
        script.until("it is withdrawn again", damage(node)::outvoted);

        staysOutvoted(script, node);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void equalStateHashesConfirmAStateThatARestartHasCorrected(String protocol) {
        ScriptedChanges script = withoutRepairs(protocol, "1000000");
        SimulatedNode node = outvote(script, script.cluster.node(2));
        script.run.clients.forEach(client -> client.rest(true));
        script.pass(300);

        node.crash();
        node.start();
        script.until("it is withdrawn again", damage(node)::outvoted);

        awaitRepair(script);
    }

    @Test
    void stoppingTheUntrustedMemberAndRestartingTheOtherLetsAThirdOneCopyIt() {
        Map<String, String> shortLog = Map.of("snapshot.every-commands", "20", "snapshot.trailing-log", "1B");
        ScriptedChanges script = ScriptedChanges.withGroups(plan("raft", 3, shortLog), 1);
        SimulatedNode untrusted = script.cluster.node(1);
        SimulatedNode third = script.cluster.node(3);
        script.pass(200);
        third.crash();
        damage(untrusted).inflict(1);
        script.pass(4_000);
        script.run.clients.forEach(client -> client.rest(true));
        long goal = script.cluster.invariants.execution.applied(2);
        third.start();
        script.pass(3_000);
        assertThat(script.cluster.invariants.execution.applied(3))
                .as("it waits for a snapshot")
                .isLessThan(goal);

        untrusted.crash();
        script.cluster.node(2).crash();
        script.cluster.node(2).start();
        script.run.clients.forEach(client -> client.rest(false));
        script.until("the third has caught up", () -> script.cluster.invariants.execution.applied(3) >= goal);
        untrusted.start();

        endsEqual(script);
    }

    /** Node 3 has another build of the machine of {@code group} in epoch 0. */
    private static ScriptedChanges withOtherBuildAtThird(String protocol, int group) {
        return new ScriptedChanges(
                plan(protocol),
                cluster -> cluster.changes.groups() == 2 && !cluster.changes.idleGroups(),
                cluster -> cluster.node(3).files.keep(cluster.first().withGroup(Configurations.group(group, 1, 0))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aMemberThatMissedAnEditExecutesNothingOfTheFirstEpoch(String protocol) {
        ScriptedChanges script = withOtherBuildAtThird(protocol, 0);
        script.pass(500);
        script.cluster.node(3).crash();
        script.renew();

        script.cluster.node(3).start();

        script.until("it runs in the next epoch", () -> script.cluster.node(3).runsIn(1));
    }

    /** Group 0 enters epoch 1, and the node that is first to do so stops before group 1 has followed. */
    private static SimulatedNode stopOneBetweenTheGroups(ScriptedChanges script) {
        List<SimulatedNode> stopped = new ArrayList<>();
        script.atFirst(HandoverStep.SWITCHING, node -> {
            stopped.add(node);
            script.isolate(node, true);
        });
        CompletableFuture<?> unused = script.administrator.renew(ScriptedChanges.TIMEOUT);
        script.until("a node has stopped", () -> !stopped.isEmpty());
        stopped.get(0).crash();
        return stopped.get(0);
    }

    @Test
    void aGroupThatIsStillInTheFirstEpochWaitsRatherThanUseAMemberWithOtherRules() {
        ScriptedChanges script = withOtherBuildAtThird("raft", 1);
        script.pass(1_000);
        script.cluster.node(3).crash();
        SimulatedNode stopped = stopOneBetweenTheGroups(script);

        script.cluster.node(3).start();
        script.pass(3_000);

        assertThat(script.cluster.invariants.checks.violations()).isEmpty();
        assertThat(script.cluster.invariantsOf(1).execution.applied(3))
                .as("only the entry with the configuration")
                .isOne();
        script.isolate(stopped, false);
        stopped.start();
        script.until(
                "both groups run in the next epoch",
                () -> script.cluster.node(3).runsIn(1));
    }

    @Test
    void aGroupEndsTheFirstEpochWithAMemberThatReturnsWithTheSameRules() {
        ScriptedChanges script = ScriptedChanges.withGroups(plan("raft"), 2);
        SimulatedNode away = script.cluster.node(3);
        away.crash();
        script.pass(2_000);
        SimulatedNode stopped = stopOneBetweenTheGroups(script);
        script.pass(500);

        away.start();

        script.until("both groups run in the next epoch", () -> away.runsIn(1));
        assertThat(stopped.up()).isFalse();
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void seedsWithChangesHaveMembersThatDifferAndCrashes(String protocol) {
        Simulation simulation = Simulation.of(protocol.equals("raft") ? new RaftFactory() : new PbftFactory())
                .nodes(protocol.equals("raft") ? 3 : 4)
                .faults("upgrade,bit-flip-live,powercut-mid-step,changes")
                .time(Duration.ofSeconds(4));
        Set<String> both = Set.of(DifferingMembers.MISSED_EDITS, DifferingMembers.DAMAGED_STATES);

        SimulationReport report = Seeds.until(simulation, 40, 100, soFar -> soFar.faults()
                .handovers()
                .keySet()
                .containsAll(both));

        assertThat(report.faults().handovers().keySet()).containsAll(both);
    }

    @ParameterizedTest
    @CsvSource({"raft, DURABLE_STORE", "pbft, OWN_STRUCTURE"})
    void aRepairReplacesADurableStoreOrAnOwnStructureToo(String protocol, Home home) {
        ScriptedChanges script = withTable(plan(protocol), new Table(home, 24, 16, false, 0, Long.MAX_VALUE));
        SimulatedNode node = outvote(script, script.cluster.node(2));

        script.until("its state is replaced", () -> damage(node).present() == 0);
        node.cutPower();
        node.start();

        endsEqual(script);
    }

    @Test
    void anOutvotedMemberWithTheLongestLogCampaignsWhenItsLeaderHasDied() {
        // The repair does not end within the test, and the member that is behind can catch up from the log.
        ScriptedChanges script = ScriptedChanges.withGroups(
                plan("raft", 3, Map.of("snapshot.transfer-rate", "1B", "snapshot.every-commands", "1000000")), 1);
        SimulatedNode leader = script.leader();
        SimulatedNode behind = script.cluster.node(leader.number % 3 + 1);
        SimulatedNode outvoted = outvote(script, script.cluster.node(behind.number % 3 + 1));
        behind.crash();
        script.pass(300);
        script.run.clients.forEach(client -> client.rest(true));

        leader.crash();
        behind.start();

        script.until("the member with the right state leads", behind.monitor::leads);
        assertThat(damage(outvoted).outvoted()).isTrue();
    }

    @Test
    void afterARestartOneMemberOfTheQuorumIsEnoughForTheRepair() {
        ScriptedChanges script =
                ScriptedChanges.withGroups(plan("raft", 3, Map.of("snapshot.every-commands", "20")), 1);
        SimulatedNode node = outvote(script, script.cluster.node(2));
        script.until(
                "a snapshot holds the damage",
                () -> node.host().orElseThrow().metrics(0).getSnapshotIndex() > 0);
        script.isolate(node, true);
        script.pass(200);
        node.crash();
        script.cluster.node(1).crash();
        script.isolate(node, false);
        node.start();
        script.until("it is withdrawn again", damage(node)::outvoted);
        assertThat(damage(node).present()).isEqualTo(1);

        script.until("it serves again", () -> !node.hasDamagedState());
    }

    @Test
    void anOutvotedMemberDoesNotDisputeTheLastMemberOfItsQuorum() {
        ScriptedChanges script =
                ScriptedChanges.withGroups(plan("raft", 3, Map.of("snapshot.every-commands", "20")), 1);
        SimulatedNode node = outvote(script, script.cluster.node(2));
        script.cluster.node(1).crash();
        // It forgets that node 1 has confirmed its state.
        script.cluster.node(3).crash();
        script.cluster.node(3).start();

        script.until("it serves again", () -> !node.hasDamagedState());
    }

    @Test
    void aRepairedMemberOffersItsBaseAgainOnceOthersHaveOfferedTheSame() {
        ScriptedChanges script =
                ScriptedChanges.withGroups(plan("raft", 3, Map.of("snapshot.every-commands", "1000000")), 1);
        script.renew();
        outvote(script, script.cluster.node(2));
        awaitRepair(script);
        SimulatedNode third = script.cluster.node(3);
        script.cluster.node(1).crash();
        third.crash();
        third.disk.wipe();
        third.lostState();

        third.start();

        script.until("it has the base", third.monitor::running);
    }

    @Test
    void aLearnerRepairsItselfToo() {
        ScriptedChanges script = ScriptedChanges.withGroups(plan("raft"), 1);
        int learner = script.addLearner();
        script.until("it runs", () -> script.cluster
                .find(learner)
                .filter(node -> node.runsIn(1))
                .isPresent());

        StateDamage damage = damage(script.cluster.node(learner));

        damage.inflict(1);
        script.until("its state is damaged", () -> damage.present() == 1);

        awaitRepair(script);
    }

    @Test
    void withoutAQuorumOfEqualStatesNothingIsReplacedAndTheGroupGoesOn() {
        ScriptedChanges script = ScriptedChanges.withGroups(plan("raft"), 1);
        script.cluster.nodes.forEach(node -> damage(node).inflict(node.number));
        script.pass(3_500);
        long before = script.cluster.invariants.execution.clusterTime();

        script.until("commands are executed", () -> script.cluster.invariants.execution.clusterTime() > before);

        assertThat(script.cluster.nodes)
                .allMatch(node ->
                        damage(node).present() == node.number && !damage(node).outvoted());
    }

    @Test
    void anOutvotedMemberGivesNoSnapshotEvenIfItIsTheOnlySource() {
        ScriptedChanges script = ScriptedChanges.withGroups(plan("raft"), 1);
        script.renew();
        // During the first comparisons of an epoch, an unconfirmed state is withheld anyway.
        script.pass(5_000);
        outvote(script, script.cluster.node(2));
        script.run.clients.forEach(client -> client.rest(true));
        SimulatedNode third = script.cluster.node(3);
        script.cluster.node(1).crash();
        third.crash();
        third.disk.wipe();
        third.lostState();

        third.start();
        script.pass(9_000);

        assertThat(third.monitor.running()).isFalse();
    }

    @Test
    void aMemberThatWasWipedCopiesNeitherSideOfADispute() {
        ScriptedChanges script = ScriptedChanges.withGroups(plan("raft"), 1);
        script.renew();
        SimulatedNode third = script.cluster.node(3);
        script.until("it runs", () -> third.runsIn(1));
        third.crash();
        damage(script.cluster.node(1)).inflict(1);
        script.pass(4_000);
        third.disk.wipe();
        third.lostState();

        third.start();
        script.pass(5_000);

        assertThat(third.runsIn(1)).isFalse();
        assertThat(damage(script.cluster.node(2)).outvoted()).isFalse();
    }
}
