package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static io.concordat.simulation.ScriptedChanges.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.group.Proofs;
import io.concordat.protocol.ProofRules.ProofContext;
import io.concordat.protocol.Receipt;
import io.concordat.simulation.internal.clients.SimulatedClient;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.monitor.PaddedCommands;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Voters prove only batches of their own epoch, so a client repeats a command whose epoch has ended. */
@Tag("slow")
class ReceiptOverEpochsTest {
    private static final long WAY_BACK_MILLIS = 700;

    private final ScriptedChanges script = ScriptedChanges.withGroups(ScriptedChanges.plan("pbft"), 1);
    private final SimulatedCluster cluster = script.cluster;

    @Test
    void aCommandThatIsExecutedJustBeforeAHandoverGetsAReceiptAfterIt() {
        script.run.clients.forEach(client -> client.rest(true));
        script.pass(1_000);
        SimulatedClient distant = script.run.clients.get(0);
        for (SimulatedNode node : cluster.nodes) {
            cluster.network.link(node.number, cluster.machines.client(0)).distance(WAY_BACK_MILLIS * MILLI, 0);
        }
        Bytes command = PaddedCommands.of(1, 0, cluster.plan.workload.command().next(cluster.random));

        CompletableFuture<Receipt> receipt = Proofs.through(distant.client()).submit(command, this::check, TIMEOUT);
        // The session has opened and the command is executed, but its reply is still under way.
        script.pass(WAY_BACK_MILLIS + 150);
        script.renew();

        assertThat(script.await(receipt).context().epoch()).isOne();
    }

    private Receipt.Check check(Receipt part) {
        ProofContext context = new ProofContext(
                part.context(),
                cluster.epochs.newest().membership(),
                cluster.plan.signatures.verifier(),
                cluster.limits);
        return new Receipt.Check(context, cluster.plan.protocol.proofs(), 2);
    }
}
