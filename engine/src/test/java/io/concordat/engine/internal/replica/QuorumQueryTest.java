package io.concordat.engine.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Limits;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import io.concordat.transport.wire.ClientWire.Query;
import io.concordat.transport.wire.ClientWire.QueryReply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which queries a member takes where every member replies. */
class QuorumQueryTest {
    private final StepStage stage = new StepStage();
    private final FakeClient client = new FakeClient(ContractNode.CLIENT);
    private ContractNode node;

    private void start(boolean tls) {
        var protocols = new ScriptedProtocol.Factory("", ReplyRule.MATCHING);
        node = new ContractNode(stage, ContractNode.freshDisk(), Limits.DEFAULTS, protocols, tls);
    }

    @AfterEach
    void stop() {
        node.host.stop(() -> {});
        stage.settle();
        stage.close();
    }

    @Test
    void aBackupAnswersAClientThatComparesTheAnswersOfAQuorum() {
        start(true);
        node.emit(node.main(), new Effect.RoleChanged(Role.BACKUP, 0, 2));

        node.query(client, Query.newBuilder().setId(1).setQuorum(true), "?");
        assertThat(client.answers()).isEmpty();
        node.emit(node.main(), new Effect.ServeRead(1, 0));

        assertThat(client.answers()).extracting(QueryReply::getError).containsExactly("");
    }

    @Test
    void aClientThatWouldTakeOneAnswerIsRefusedEvenByThePrimary() {
        start(true);
        node.emit(node.main(), new Effect.RoleChanged(Role.PRIMARY, 0, 1));

        node.query(client, 1, "?");

        assertRefused();
    }

    @Test
    void withoutTlsNoQueryIsTaken() {
        start(false);
        node.emit(node.main(), new Effect.RoleChanged(Role.PRIMARY, 0, 1));

        node.query(client, Query.newBuilder().setId(1).setQuorum(true), "?");

        assertRefused();
    }

    private void assertRefused() {
        assertThat(client.answers()).extracting(QueryReply::getError).containsExactly("NOT_LEADER");
        assertThat(node.main().events(Event.ReadRequested.class)).isEmpty();
    }
}
