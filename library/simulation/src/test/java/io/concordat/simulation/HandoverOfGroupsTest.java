package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static io.concordat.simulation.ScriptedChanges.TIMEOUT;
import static io.concordat.simulation.ScriptedChanges.plan;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Right;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.simulation.internal.clients.GuestClient;
import io.concordat.simulation.internal.clients.SimulatedAdministrator;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.HandoverStep;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.Configurations;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Group 0 decides a change, and all groups finish it without the administrator. */
@Tag("slow")
class HandoverOfGroupsTest {
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void theOtherGroupFollowsAlthoughEverythingDiesAfterTheDecision(String protocol) {
        followAfterAPowerCut(ScriptedChanges.withGroups(plan(protocol), 2));
    }

    /** A cluster keeps its revision until it is upgraded. */
    @ParameterizedTest
    @CsvSource({"raft, 5", "pbft, 5", "pbft, 6"})
    void theOtherGroupAlsoFollowsInTheRevisionOfAnEarlierRelease(String protocol, int revision) {
        followAfterAPowerCut(ScriptedChanges.withGroups(plan(protocol), 2, revision));
    }

    private static void followAfterAPowerCut(ScriptedChanges script) {
        script.atFirst(
                HandoverStep.SWITCHING,
                first -> script.cluster.time.after(0, null, Activity.FAULT, () -> {
                    script.administrator.kill();
                    script.cluster.nodes.forEach(SimulatedNode::cutPower);
                }));
        CompletableFuture<?> unused = script.administrator.renew(TIMEOUT);
        script.until("the power is cut", () -> !script.cluster.node(1).up());
        assertThat(script.cluster.decisions.present(0).epoch()).isOne();
        assertThat(script.cluster.decisions.present(1).epoch()).isZero();

        script.cluster.nodes.forEach(SimulatedNode::start);

        script.until(
                "all groups run in epoch 1", () -> script.cluster.nodes.stream().allMatch(node -> node.runsIn(1)));
        script.heals();
    }

    /**
     * A full disk keeps the other groups awake, so they use up the turns. The change concerns only group 2, so no
     * handover makes them give one back. Node 3 is its primary.
     */
    @Test
    void aGroupThatHoldsAChangeNeedsNoTurnToReplaceASilentPrimary() {
        ScriptedChanges script = new ScriptedChanges(
                plan("pbft").with(plan -> plan.oneElectionTurn = true),
                cluster -> cluster.changes.idleGroups() && cluster.changes.revision() == Revisions.NEWEST);
        script.change(next -> next.withGroup(Configurations.group(3, 0, next.epoch())));
        script.cluster.node(1).disk.faults().low = true;
        script.renew();
        script.pass(3_000);
        script.atFirst(HandoverStep.SWITCHING, first -> script.isolate(script.cluster.node(3), true));
        Bytes key = GuestClient.key(script.cluster, script.epoch()).publicKey();
        long began = script.cluster.time.now();

        script.change(next -> {
            List<EnrolledClient> clients = new ArrayList<>(next.clients());
            clients.add(new EnrolledClient(GuestClient.NAME, key, false));
            return next.withClients(clients).withRights(key, List.of(Right.write(Configurations.name(2), "")));
        });

        assertThat(script.cluster.time.now() - began).isLessThan(4_000 * MILLI);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void ofTwoAdministratorsOneWinsAndTheOtherBuildsOnThat(String protocol) {
        ScriptedChanges script = ScriptedChanges.withGroups(plan(protocol), 2);
        CompletableFuture<Configuration> other = new SimulatedAdministrator(script.cluster, 1)
                .change(next -> next.withSetting("snapshot.every-commands", "77"), TIMEOUT);

        script.change(next -> next.withSetting("snapshot.trailing-log", "77"));
        script.await(other);

        assertThat(script.epoch()).isEqualTo(2);
        assertThat(script.cluster.epochs.newest().settings().values())
                .containsEntry("snapshot.every-commands", "77")
                .containsEntry("snapshot.trailing-log", "77");
        script.heals();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aSettingThatWouldStopTheProtocolIsRefused(String protocol) {
        ScriptedChanges script = ScriptedChanges.withGroups(plan(protocol), 2);
        String key = protocol.equals("raft") ? "raft.election-timeout" : "pbft.checkpoint-interval";

        assertThatThrownBy(() -> script.change(next -> next.withSetting(key, "often")))
                .hasMessageContaining("the change is refused")
                .hasMessageContaining("often");

        assertThat(script.epoch()).isZero();
        script.heals();
    }
}
