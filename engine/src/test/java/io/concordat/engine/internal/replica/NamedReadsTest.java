package io.concordat.engine.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.protocol.Effect;
import io.concordat.protocol.Protocol.Role;
import io.concordat.transport.wire.ClientWire;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A read with a timeout of a second, whose client stays at this follower because of its status. */
@NullMarked
class NamedReadsTest {
    private final StepStage stage = new StepStage();
    private final ContractNode node = new ContractNode(stage);
    private final FakeClient client = new FakeClient(ContractNode.CLIENT);

    NamedReadsTest() {
        node.emit(node.main(), new Effect.RoleChanged(Role.FOLLOWER, 1, 2));
        node.transport.clients().opened(client);
        node.query(
                client, ClientWire.Query.newBuilder().setId(1).setAnywhere(true).setTimeoutMillis(1_000), "?");
        stage.advance(Duration.ofMillis(250));
        node.status(
                client,
                ClientWire.StatusRequest.newBuilder().setId(2).setBrief(true).build());
    }

    private List<String> errorsAfter(long millis) {
        stage.advance(Duration.ofMillis(millis));
        return client.answers().stream().map(ClientWire.QueryReply::getError).toList();
    }

    @Test
    void withoutAnIndexFromTheLeaderItIsRefusedAtHalfTime() {
        assertThat(errorsAfter(200)).isEmpty();
        assertThat(errorsAfter(100)).containsExactly("BUSY");
    }

    @Test
    void whileTheStateLagsItIsRefusedAtHalfTime() {
        node.emit(node.main(), new Effect.ServeRead(1, 5));

        assertThat(errorsAfter(300)).containsExactly("BUSY");
    }

    @Test
    void aReadThatHasEndedGetsNoFurtherReply() {
        node.emit(node.main(), new Effect.RefuseRead(1));

        assertThat(errorsAfter(1_000)).containsExactly("NOT_LEADER");
    }
}
