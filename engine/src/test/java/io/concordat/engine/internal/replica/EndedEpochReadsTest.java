package io.concordat.engine.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.change.internal.Change;
import io.concordat.change.internal.Proposal;
import io.concordat.engine.internal.handover.TestEpochs;
import io.concordat.protocol.Effect;
import io.concordat.transport.wire.ClientWire;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The next epoch may write at once, so an epoch that has ended answers no read, not even a confirmed one. */
class EndedEpochReadsTest {
    private final StepStage stage = new StepStage();
    private final ContractNode node = new ContractNode(stage);
    private final ScriptedProtocol main = node.main();
    private final FakeClient client = new FakeClient(ContractNode.CLIENT);
    private LogEntry last;

    @BeforeEach
    void writeAChange() {
        node.lead(main);
        Proposal proposal = new Proposal(TestEpochs.first("raft", 3).next(), Long.MAX_VALUE, false);
        Change change = new Change.Decision(
                proposal,
                List.of(
                        proposal.sign(ContractNode.NODE, ContractNode.CLUSTER, 1, 1),
                        proposal.sign(ContractNode.PEER, ContractNode.CLUSTER, 2, 1)));
        LogEntry first = ContractNode.genesis(main);
        last = ContractNode.entry(
                first,
                1,
                Bundle.change(ContractNode.identity(ContractNode.CLIENT), change.encode(), ContractNode.CLIENT::sign));
        node.emit(
                main, ContractNode.apply(first), ContractNode.write(main.start().nextIoSeq(), last));
        node.transport.clients().opened(client);
    }

    @AfterEach
    void stop() {
        node.host.stop(() -> {});
        stage.close();
    }

    @Test
    void aReadThatWaitsForTheLastEntryIsRefused() {
        node.query(client, 1, "q");
        node.emit(main, new Effect.ServeRead(1, last.index()));

        node.emit(main, ContractNode.apply(last));

        assertThat(client.answers()).extracting(ClientWire.QueryReply::getError).containsExactly("NOT_LEADER");
    }

    @Test
    void aReadThatIsConfirmedAfterTheLastEntryIsRefused() {
        node.query(client, 1, "q");
        node.emit(main, ContractNode.apply(last));

        node.emit(main, new Effect.ServeRead(1, last.index()));

        assertThat(client.answers()).extracting(ClientWire.QueryReply::getError).containsExactly("NOT_LEADER");
    }
}
