package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.plan;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.ClusterMember;
import io.concordat.simulation.internal.clients.SimulatedClient;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.HandoverStep;
import io.concordat.simulation.internal.world.Configurations;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that were away, are new, or have lost their disk reach the newest epoch. */
@Tag("slow")
class MissedEpochsTest {
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aMemberReturnsToIdleGroupsAfterThreeChanges(String protocol) {
        ScriptedChanges script = new ScriptedChanges(
                plan(protocol), cluster -> cluster.changes.groups() == 2 && cluster.changes.idleGroups());
        script.run.clients.forEach(client -> client.rest(true));
        script.run.clients.forEach(SimulatedClient::closeSession);
        SimulatedNode away = script.cluster.node(2);
        away.crash();
        script.renew();
        script.renew();
        script.renew();

        away.start();

        script.until("it runs in the last epoch", () -> away.runsIn(3));
        script.heals();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aMemberReturnsAfterAllOthersWereReplaced(String protocol) {
        ScriptedChanges script = ScriptedChanges.withGroups(plan(protocol), 1);
        script.change(next -> next.withGroup(Configurations.group(1, 0, next.epoch())));
        SimulatedNode away = script.cluster.node(1);
        away.crash();
        int first = script.cluster.plan.nodes;
        for (int node = 2; node <= first; node++) {
            script.replace(node);
        }
        script.until("the removed nodes are gone", () -> script.cluster.nodes.size() == first);

        away.start();

        script.until("it runs in the last epoch", () -> away.runsIn(script.epoch()));
        script.heals();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aLearnerBehindASlowLinkIsPromotedWhileTheLogIsCompacted(String protocol) {
        Map<String, String> often = Map.of("snapshot.every-commands", "5", "pbft.checkpoint-interval", "8");
        ScriptedChanges script = ScriptedChanges.withGroups(plan(protocol, 4, often), 1);
        for (SimulatedNode voter : script.cluster.nodes) {
            script.cluster.network.link(voter.number, 5).distance(30 * ScriptedChanges.MILLI, 100_000);
        }
        int learner = script.addLearner();
        script.pass(1_000);

        script.change(next ->
                next.withMember(next.roster().member(learner).orElseThrow().asVoter(true)));

        assertThat(script.cluster.epochs.newest().roster().voters())
                .extracting(ClusterMember::node)
                .contains(learner);
        script.heals();
    }

    @Test
    void aWipedMemberDoesNotVoteInAnEpochInWhichItMayHaveVoted() {
        ScriptedChanges script = ScriptedChanges.withGroups(plan("raft"), 1);
        SimulatedNode leader = script.leader();
        SimulatedNode behind = script.cluster.node(leader.number % 3 + 1);
        SimulatedNode wiped = script.cluster.node(behind.number % 3 + 1);
        behind.crash();
        script.renew();
        script.pass(200);
        leader.crash();
        wipe(wiped);
        behind.start();
        script.pass(3_000);
        assertThat(script.cluster.nodes).noneMatch(node -> node.monitor.leads());

        script.atFirst(HandoverStep.SETTLING, node -> script.isolate(leader, true));
        leader.start();
        script.until(
                "the leader is cut off",
                () -> script.cluster.network.link(leader.number, wiped.number).faults().cut);
        // A single offer of the base is taken only after three seconds.
        script.pass(7_000);

        assertThat(wiped.intact())
                .as("without the only node that knows its vote")
                .isFalse();
        script.heals();
    }

    @Test
    void aChangeBringsAWipedMemberBackWhileAnotherOneIsDead() {
        ScriptedChanges script = ScriptedChanges.withGroups(plan("raft", 5, Map.of()), 1);
        script.renew();
        SimulatedNode wiped = script.cluster.node(script.leader().number % 5 + 1);
        script.cluster.node(wiped.number % 5 + 1).crash();
        wipe(wiped);
        script.pass(2_000);
        assertThat(wiped.intact()).isFalse();

        script.renew();

        script.until("it votes again", wiped::intact);
        script.heals();
    }

    /** In recovery it would wait for ever, beside a voter that cannot be elected alone. */
    @Test
    void aWipedMemberBecomesOneOfTwoVotersAlthoughItRestartsDuringTheChange() {
        ScriptedChanges script = ScriptedChanges.withGroups(plan("raft", 5, Map.of()), 1);
        script.renew();
        SimulatedNode wiped = script.cluster.node(script.leader().number % 5 + 1);
        SimulatedNode dead = script.cluster.node(wiped.number % 5 + 1);
        int fourth = dead.number % 5 + 1;
        dead.crash();
        wipe(wiped);
        script.pass(2_000);

        script.atFirst(HandoverStep.SIGNING, node -> restartSoon(wiped));

        script.change(
                next -> next.withoutMember(dead.number).withoutMember(fourth).withoutMember(fourth % 5 + 1));

        script.until("it votes again", wiped::intact);
        script.heals();
    }

    /** No recovery could end: it needs an answer of the voter that is down, or a leader without the wiped one. */
    @ParameterizedTest
    @CsvSource({"raft, 1, SIGNING", "raft, 3, SIGNING", "pbft, 4, SIGNING"})
    void aWipedLearnerVotesAlthoughItRestartsDuringAndAfterItsPromotion(
            String protocol, int voters, HandoverStep step) {
        ScriptedChanges script = ScriptedChanges.withGroups(plan(protocol, voters, Map.of()), 2);
        int number = script.addLearner();
        script.until(
                "it has joined",
                () -> script.cluster.find(number).filter(node -> node.runsIn(1)).isPresent());
        SimulatedNode learner = script.cluster.node(number);
        wipe(learner);
        script.until("it has caught up again", () -> learner.runsIn(1));
        if (voters > 1) {
            script.cluster.node(voters).crash();
        }
        script.atFirst(step, node -> restartSoon(learner));

        script.change(next ->
                next.withMember(next.roster().member(number).orElseThrow().asVoter(true)));
        script.until("it runs as a voter", () -> learner.runsIn(2));
        restartSoon(learner);
        script.pass(500);

        assertThat(script.renew().epoch()).isEqualTo(3);
        script.cluster.node(voters).start();
        script.heals();
    }

    /** The peers show it a start from before the loss, under a key that it learns of only after their greeting. */
    @Test
    void aWipedMemberWithARotatedKeyRecoversOnlyOnce() {
        ScriptedChanges script = ScriptedChanges.withGroups(plan("raft"), 1);
        SimulatedNode wiped = script.cluster.node(3);
        script.await(script.administrator.rotateKey(wiped.number, ScriptedChanges.TIMEOUT));
        for (int start = 0; start < 3; start++) {
            wiped.crash();
            wiped.start();
            script.pass(500);
        }
        // The last node dials all others, and over long links all greetings come before the history.
        script.cluster.network.distance(20 * ScriptedChanges.MILLI, 100_000_000);
        wipe(wiped);
        script.until("it has recovered", () -> wiped.runsIn(1) && wiped.intact() && wiped.recoveryIsDurable());
        script.pass(1_000);

        script.cluster.node(2).crash();
        wiped.crash();
        wiped.start();
        script.pass(2_000);

        assertThat(wiped.role()).isNotEqualTo("recovery");
        script.heals();
    }

    private static void restartSoon(SimulatedNode node) {
        node.incarnation().crashAfter(0, node::crash);
        node.restartLater(300 * ScriptedChanges.MILLI, 300 * ScriptedChanges.MILLI);
    }

    private static void wipe(SimulatedNode node) {
        node.crash();
        node.disk.wipe();
        node.files.forgetEpochs();
        node.lostState();
        node.start();
    }
}
