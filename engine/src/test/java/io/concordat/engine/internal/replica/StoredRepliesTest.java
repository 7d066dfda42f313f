package io.concordat.engine.internal.replica;

import static io.concordat.engine.internal.replica.ContractNode.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.config.Limits;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Where every member replies, a backup answers a late copy of a bundle without ordering it. */
class StoredRepliesTest {
    private final StepStage stage = new StepStage();
    private final FakeClient client = new FakeClient(CLIENT);
    private final ContractNode node = new ContractNode(
            stage,
            ContractNode.freshDisk(),
            Limits.DEFAULTS,
            new ScriptedProtocol.Factory("", ReplyRule.MATCHING),
            false);
    private LogEntry last = ContractNode.genesis(node.main());
    private long ioSeq;

    @AfterEach
    void stop() {
        node.host.stop(() -> {});
        stage.settle();
        stage.close();
    }

    /** Commands go to the primary alone. Without this member's replies, each would wait for the client's timeout. */
    @Test
    void afterALateCopyTheSessionGetsItsNextRepliesFromThisMember() {
        node.emit(node.main(), new Effect.RoleChanged(Role.BACKUP, 0, 2), ContractNode.apply(last));
        execute(ContractNode.open(CLIENT), ContractNode.commands(CLIENT, 1, "a"));

        node.submit(client, ContractNode.commands(CLIENT, 1, "a"));
        execute(ContractNode.commands(CLIENT, 2, "b"));

        assertThat(node.failures).isEmpty();
        assertThat(node.main().events(Event.BundlePending.class)).isEmpty();
        assertThat(client.replies()).containsExactly("1+1", "2+1");
    }

    private void execute(Bundle... bundles) {
        last = ContractNode.entry(last, 1, bundles);
        node.emit(node.main(), ContractNode.write(++ioSeq, last));
        node.emit(node.main(), ContractNode.apply(last));
    }
}
