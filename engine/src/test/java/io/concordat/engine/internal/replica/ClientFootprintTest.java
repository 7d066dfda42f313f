package io.concordat.engine.internal.replica;

import static io.concordat.engine.internal.replica.ContractNode.CLIENT;
import static io.concordat.engine.internal.replica.ContractNode.OTHER_CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.host.HostedGroups;
import io.concordat.transport.Frame;
import io.concordat.transport.internal.ProofFrames;
import io.concordat.transport.wire.ClientWire.StatusRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.Test;

/** Small requests of one client must not take much memory of a node, or the capacity of other clients. */
class ClientFootprintTest extends ClientTraffic {
    private static final Bundle LARGE = Bundle.query(ContractNode.identity(CLIENT), Bytes.utf8("large"), CLIENT::sign);

    /** Executes one batch; returns the value of {@code progress} at each reply. */
    private List<Integer> atEachReply(List<Bundle> batch, IntSupplier progress) throws Exception {
        List<Integer> values = new ArrayList<>();
        FakeClient watching = new FakeClient(CLIENT) {
            @Override
            public void send(Frame frame) {
                values.add(progress.getAsInt());
            }
        };
        lead();
        node.submit(watching, ContractNode.open(CLIENT));
        commit();
        values.clear();
        agree(batch.toArray(Bundle[]::new));
        return values;
    }

    @Test
    void largeAnswersAreSentBeforeTheRestOfTheBatchIsAnswered() throws Exception {
        List<Integer> computed = atEachReply(Collections.nCopies(40, LARGE), node.machine.largeAnswers::get);
        assertThat(computed).hasSize(40);
        for (int sent = 0; sent < 40; sent++) {
            assertThat(computed.get(sent) - sent).isLessThan(8);
        }
    }

    @Test
    void copiesOfCachedRepliesAreSentBeforeTheRestOfTheBatchIsExecuted() throws Exception {
        List<Bundle> batch = new ArrayList<>(Collections.nCopies(40, ContractNode.commands(CLIENT, 1, "large")));
        batch.add(ContractNode.commands(CLIENT, 2, "last"));
        assertThat(atEachReply(batch, () -> node.machine.seen().size()))
                .hasSize(41)
                .startsWith(1)
                .endsWith(2);
    }

    @Test
    void aQueryWithoutAConnectionIsNotComputed() throws Exception {
        lead();
        agree(LARGE);
        assertThat(node.machine.largeAnswers).hasValue(0);
    }

    @Test
    void aRequestForAnIndexThatIsNeverReachedLeavesNothingBehind() throws Exception {
        lead();
        node.status(
                client,
                StatusRequest.newBuilder().setAtIndex(99).setWaitMillis(10).build());
        assertThat(awaitedIndexes()).hasSize(1);
        stage.advance(Duration.ofMillis(20));
        assertThat(status()).hasSize(1);
        assertThat(awaitedIndexes()).isEmpty();
    }

    /** By reflection, because a leak has no other visible effect. */
    private Map<?, ?> awaitedIndexes() {
        Object replica = FieldSupport.extraction()
                .fieldValue("groups", HostedGroups.class, node.host)
                .get(0)
                .current
                .get();
        return FieldSupport.extraction().fieldValue("applier.awaited.waits", Map.class, replica);
    }

    @Test
    void aPaddedRequestClosesItsConnection() {
        lead();
        Bytes padding = Bytes.fromHex("0801".repeat(1_000));
        Frame receipt = ProofFrames.question(0, new ProofFrames.Question.ReceiptOf(1, ContractNode.session(CLIENT), 1));
        for (Frame frame : List.of(
                Frame.of(
                        Frame.Kind.BUNDLE, 0, padding, ContractNode.open(CLIENT).encoded()),
                Frame.of(Frame.Kind.QUERY, 0, padding, Bytes.utf8("count")),
                Frame.of(Frame.Kind.PROOF, 0, receipt.header(), padding))) {
            FakeClient sender = new FakeClient(CLIENT);
            node.transport.clients().received(sender, frame);
            assertThat(sender.closedBecause()).as("%s", frame.kind()).startsWith("MALFORMED");
        }
    }

    @Test
    void oneKeyDoesNotTakeAllCapacityForProofs() throws Exception {
        Frame request = ProofFrames.question(0, new ProofFrames.Question.EvidenceFrom(1, 0));
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 100; i++) {
                FakeClient greedy = new FakeClient(OTHER_CLIENT);
                node.transport.clients().received(greedy, request);
            }
            node.transport.clients().received(client, request);
            stage.settle();
            assertThat(ProofFrames.reply(client.frames(Frame.Kind.PROOF_REPLY).get(round))
                            .error())
                    .isEmpty();
        }
    }
}
