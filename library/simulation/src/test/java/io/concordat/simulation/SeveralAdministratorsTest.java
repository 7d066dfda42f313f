package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.client.internal.change.Administration;
import io.concordat.client.internal.change.ChangeRequests;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.crypto.Signer;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.time.Incarnation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three administrators must approve each change, while a fourth one tries to take over. */
@Tag("slow")
class SeveralAdministratorsTest {
    private final ScriptedChanges world =
            ScriptedChanges.withGroups(ScriptedChanges.plan("pbft", 4, Map.of(Threshold.KEY, "3")), 2);
    private final SimulatedCluster cluster = world.cluster;

    private ClientCore client(Signer key) {
        Incarnation process = new Incarnation(cluster.machines.administrator(1), 1, "party");
        return cluster.newClient(process, key, SimulatedCluster.GROUP, cluster.random.split());
    }

    private Signer key(int number) {
        return cluster.plan.signatures.signer(cluster.machines.administratorKey(number));
    }

    private CompletableFuture<Configuration> upgradeAs(int number) {
        cluster.decisions.asked(
                key(number).publicKey(), (present, decided) -> decided.equals(upgraded(present.next())));
        return ChangeRequests.through(client(key(number))).change(SeveralAdministratorsTest::upgraded, TIMEOUT);
    }

    /** A change that needs all voters. */
    private static Configuration upgraded(Configuration next) {
        return next.withGroup(next.groups().get(1).with(List.of(), List.of("1")));
    }

    @Test
    void onlyTheChangesOfTheThreeTakeEffect() {
        world.pass(2_000);
        assertThat(world.await(ChangeRequests.through(client(key(0))).pendingChanges(TIMEOUT)))
                .singleElement()
                .satisfies(takeover -> assertThat(takeover.approvers())
                        .extracting(EnrolledClient::key)
                        .containsExactly(key(3).publicKey()));
        assertThat(world.epoch()).isZero();
        assertThat(world.renew().epoch()).isEqualTo(1);
        world.heals();
    }

    @Test
    void theApproversOfASwitchToPbftHaveAskedForTheSettingsThatFollowFromIt() {
        ScriptedChanges raft =
                ScriptedChanges.withGroups(ScriptedChanges.plan("raft", 4, Map.of(Threshold.KEY, "2")), 1);
        assertThat(raft.change(next -> next.withProtocol("pbft")).roster().byzantine())
                .isTrue();
        raft.heals();
    }

    @Test
    void anApprovalThatARestartHasLostIsAskedForAgain() {
        assertThatThrownBy(() -> world.await(upgradeAs(0))).hasMessageContaining("1 of 3");
        cluster.nodes.get(3).crash();
        cluster.nodes.get(3).start();
        assertThatThrownBy(() -> world.await(upgradeAs(1))).hasMessageContaining("2 of 3");
        assertThatThrownBy(() -> world.await(upgradeAs(2))).hasMessageContaining("the nodes [4] have missed some");
        assertThat(world.await(upgradeAs(0)).epoch()).isEqualTo(1);
    }

    @Test
    void approvalsThatArriveAtOnceMakeTheChange() {
        world.await(CompletableFuture.allOf(upgradeAs(0), upgradeAs(1), upgradeAs(2))
                .exceptionally(early -> null));
        assertThat(world.epoch()).isEqualTo(1);
    }

    @Test
    void aMemberGetsOnlyAKeyThatItHasGenerated() {
        Bytes foreign = cluster.plan.signatures.keyOf(5);
        assertThatThrownBy(() -> world.change(next ->
                        next.withMember(next.roster().member(2).orElseThrow().withKey(foreign))))
                .hasMessageContaining("node 2 has not generated");
        assertThat(world.await(world.administrator.rotateKey(2, TIMEOUT)).epoch())
                .isEqualTo(1);
    }

    @Test
    void oneKeyCannotKeepUnseatingThePrimary() {
        Administration hostile = Administration.through(client(key(3)));
        assertThatThrownBy(() ->
                        IntStream.range(0, 9).forEach(move -> world.await(hostile.transferLeadership(0, TIMEOUT))))
                .hasMessageContaining("4 times a minute");
        int before = world.leader().number;
        assertThat(world.await(Administration.through(client(key(0))).transferLeadership(0, TIMEOUT))
                        .leader())
                .isNotEqualTo(before);
    }
}
