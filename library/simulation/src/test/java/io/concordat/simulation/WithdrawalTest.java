package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.Proposal;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.client.PendingChange;
import io.concordat.client.internal.change.Administration;
import io.concordat.client.internal.change.ChangeRequests;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.crypto.Signer;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.time.Incarnation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The administrators 0 and 1 approve a change. Then 1 collects signatures and keeps them, and 0 withdraws. */
@Tag("slow")
class WithdrawalTest {
    private ScriptedChanges world;
    private Configuration next;

    @ParameterizedTest
    @CsvSource({"raft, 3", "pbft, 4"})
    void aSignedChangeStaysListedUntilAnotherOneVoidsIt(String protocol, int nodes) {
        approve(protocol, nodes);
        world.await(ready(1));
        world.await(ready(2));
        world.cluster.nodes.forEach(SimulatedNode::crash);
        world.cluster.nodes.forEach(SimulatedNode::start);
        world.leader();

        assertThatThrownBy(() -> withdraw(0))
                .hasMessageContainingAll("TIMEOUT", "too late", next.digest().toHex(), "Any other change voids it");
        withdraw(2);
        assertThat(listed()).singleElement().satisfies(change -> assertThat(change.difference())
                .anyMatch(line -> line.contains("members have signed")));

        world.renew();
        withdraw(0);
        assertThat(listed()).isEmpty();
    }

    /** To the client, that member may be a liar, or the only correct signer that answers. */
    @Test
    void oneMembersClaimStopsAWithdrawalOnlyWhileNoQuorumDeniesIt() {
        approve("pbft", 4);
        world.await(ready(1));
        withdraw(0);
        withdraw(1);
        assertThat(listed()).isEmpty();

        world.cluster.node(2).crash();
        assertThatThrownBy(() -> withdraw(0)).hasMessageContainingAll("NO_QUORUM", "has already signed");
        assertThat(listed()).hasSize(1);
        assertThat(world.renew().epoch()).isEqualTo(1);
    }

    private void approve(String protocol, int nodes) {
        world = ScriptedChanges.withGroups(ScriptedChanges.plan(protocol, nodes, Map.of(Threshold.KEY, "2")), 1);
        world.pass(500);
        next = world.cluster.epochs.newest().next().withSetting("snapshot.every-commands", "77");
        for (int node = 1; node <= nodes; node++) {
            world.await(ask(0, node, NodeOperations.APPROVE, next.encode()));
            world.await(ask(1, node, NodeOperations.APPROVE, next.encode()));
        }
    }

    private CompletableFuture<Bytes> ready(int node) {
        Proposal proposal = new Proposal(next, Long.MAX_VALUE, false);
        return ask(
                1,
                node,
                NodeOperations.READY,
                proposal.encode(new ByteWriter(4_096)).toBytes());
    }

    private void withdraw(int administrator) {
        world.await(ChangeRequests.through(client(administrator)).withdrawApproval(TIMEOUT));
    }

    /** Without the changes of the simulator's hostile administrator. */
    private List<PendingChange> listed() {
        return world.await(ChangeRequests.through(client(0)).pendingChanges(TIMEOUT)).stream()
                .filter(change -> change.next().equals(next))
                .toList();
    }

    private CompletableFuture<Bytes> ask(int administrator, int node, int operation, Bytes payload) {
        return Administration.through(client(administrator)).operation(node, operation, payload, TIMEOUT);
    }

    private ClientCore client(int administrator) {
        SimulatedCluster cluster = world.cluster;
        Signer key = cluster.plan.signatures.signer(cluster.machines.administratorKey(administrator));
        Incarnation process = new Incarnation(cluster.machines.administrator(1), 1, "party");
        return cluster.newClient(process, key, SimulatedCluster.GROUP, cluster.random.split());
    }
}
