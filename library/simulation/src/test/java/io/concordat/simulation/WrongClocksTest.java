package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Condition;
import io.concordat.api.internal.StatusConditions;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The invariants check the date of each proposal, for as long as only a minority of the clocks is wrong. */
class WrongClocksTest {
    private static final long HOUR_MILLIS = 3_600_000;

    private ScriptedChanges script;

    private void jump(SimulatedNode node, long hours) {
        script.cluster.clocks.jump(node.number, node.clock, hours * HOUR_MILLIS);
    }

    private SimulatedNode after(SimulatedNode node) {
        return script.cluster.node(node.number % script.cluster.plan.nodes + 1);
    }

    private void writesGoOn() {
        long before = script.cluster.invariants.execution.clusterTime();
        script.until(
                "commands are executed",
                () -> script.cluster.invariants.execution.clusterTime() > before + 500 * ScriptedChanges.MILLI);
    }

    private static List<String> warningsOf(SimulatedNode node) {
        return node.host().orElseThrow().conditions().stream()
                .filter(Condition::isWarning)
                .map(Condition::code)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"raft, 8760", "raft, -2", "pbft, 8760", "pbft, -2"})
    void aWrongClockMisdatesNothingInAFailoverAndWithAMemberDown(String protocol, long hours) {
        script = ScriptedChanges.withGroups(ScriptedChanges.plan(protocol), 1);
        SimulatedNode wrong = script.leader();
        jump(wrong, hours);
        writesGoOn();
        script.until("its gauge shows it", () -> wrong.host().orElseThrow().clockOffsetMillis() != 0);
        assertThat(wrong.host().orElseThrow().clockOffsetMillis() + hours * HOUR_MILLIS)
                .isBetween(-1_000L, 1_000L);
        assertThat(warningsOf(wrong)).isEmpty();

        after(wrong).crash();
        script.until("no majority agrees", () -> warningsOf(wrong).contains(Condition.CLOCKS_DIFFER));
        writesGoOn();

        // The new leader has no agreed date of its own.
        wrong.crash();
        wrong.start();
        script.pass(1_000);
        writesGoOn();

        after(wrong).start();
        script.until("a majority agrees", () -> warningsOf(wrong).isEmpty());
        assertThat(script.cluster.clocks.tolerable()).isTrue();
        script.heals();
    }

    @Test
    void afterAPowerCutTheLogRefutesAClockThatIsBehindWhileTheThirdVoterIsDown() {
        script = ScriptedChanges.withGroups(ScriptedChanges.plan("raft"), 1, Revisions.DATE_OR_REFUSAL - 1);
        script.pass(3_000);
        script.cluster.nodes.forEach(SimulatedNode::crash);
        jump(script.cluster.node(1), -1);

        for (int node = 1; node <= 2; node++) {
            script.cluster.node(node).start();
        }
        script.cluster.clocks.demandRightDates();
        writesGoOn();

        assertThat(warningsOf(script.cluster.node(2))).contains(Condition.CLOCKS_DIFFER);
    }

    @Test
    void afterAnOutageTwoDifferingClocksGiveNoDateUntilTheThirdVoterReturns() {
        script = ScriptedChanges.withGroups(ScriptedChanges.plan("raft"), 1);
        script.cluster.nodes.forEach(SimulatedNode::crash);
        script.pass(60_000);
        script.cluster.clocks.jump(1, script.cluster.node(1).clock, -60_000);

        script.cluster.node(1).start();
        script.cluster.node(2).start();
        writesGoOn();
        assertThat(warningsOf(script.cluster.node(2))).contains(Condition.CLOCKS_DIFFER);

        script.cluster.node(3).start();
        script.pass(3_000);
        script.cluster.clocks.demandRightDates();
        writesGoOn();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aPauseBesideAWrongClockAndAVoterThatIsDownMisdatesNothing(String protocol) {
        script = ScriptedChanges.withGroups(ScriptedChanges.plan(protocol), 1);
        SimulatedNode wrong = script.leader();
        script.cluster.clocks.jump(wrong.number, wrong.clock, 20_000);
        script.pass(3_000);
        after(after(wrong)).crash();
        script.pass(12_000);

        after(wrong).incarnation().freezeUntil(script.cluster.time.now() + 25_000 * ScriptedChanges.MILLI);
        script.pass(27_000);

        script.cluster.clocks.demandRightDates();
        writesGoOn();
        assertThat(script.cluster.clocks.tolerable()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void writesGoOnAlthoughEachClockIsWrongInItsOwnWay(String protocol) {
        script = ScriptedChanges.withGroups(ScriptedChanges.plan(protocol), 1);
        SimulatedNode leader = script.leader();
        for (int node = 1; node <= script.cluster.plan.nodes; node++) {
            jump(script.cluster.node(node), 100L * node - 250);
        }
        script.until("no majority agrees", () -> warningsOf(leader).contains(Condition.CLOCKS_DIFFER));
        writesGoOn();

        leader.crash();
        script.pass(12_000);
        writesGoOn();
        script.heals();
    }

    @Test
    void belowRevisionTenABackupWarnsUntilItsClockIsRight() {
        script = ScriptedChanges.withGroups(
                ScriptedChanges.plan("pbft", 4, Map.of("pbft.date-tolerance", "5s")), 1, Revisions.CLUSTER_CLOCK - 1);
        SimulatedNode primary = script.leader();
        SimulatedNode backup = after(primary);

        jump(backup, 1);
        script.until("it warns", () -> againstTheVoteOf(backup).equals(Set.of(Condition.DATE_REFUSED)));
        assertThat(backup.host().orElseThrow().conditions()).isNotEmpty().allMatch(Condition::isWarning);
        assertThat(againstTheVoteOf(primary)).isEmpty();

        jump(backup, -1);
        script.until("it votes again", () -> againstTheVoteOf(backup).isEmpty());
    }

    private static Set<String> againstTheVoteOf(SimulatedNode node) {
        return StatusConditions.againstItsVote(node.host().orElseThrow().metrics(0));
    }
}
