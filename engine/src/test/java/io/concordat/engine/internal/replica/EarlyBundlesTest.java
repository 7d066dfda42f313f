package io.concordat.engine.internal.replica;

import static io.concordat.engine.internal.replica.ContractNode.CLIENT;
import static io.concordat.engine.internal.replica.ContractNode.identity;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Protocol.Role;
import io.concordat.transport.wire.ClientWire.StatusRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Bundles that fit the limit of their session only without those that they acknowledge. Two fit the limit. */
class EarlyBundlesTest extends ClientTraffic {
    private static final int SIZE = bundle(1, 0).encoded().length();

    private static Bundle bundle(long number, long acknowledged) {
        return Bundle.commands(
                identity(CLIENT), number, List.of(Bytes.wrap(new byte[2_000])), acknowledged, 0, CLIENT::sign);
    }

    @BeforeEach
    void fillTheLimit() {
        restart(limits(1 << 20, 2 * SIZE + SIZE / 2));
        lead();
        node.submit(client, bundle(1, 0));
        node.submit(client, bundle(2, 0));
    }

    private long heldBytes() throws Exception {
        node.status(client, StatusRequest.newBuilder().setId(1).build());
        return status().get(status().size() - 1).getPendingBytes();
    }

    @Test
    void anEarlyBundleIsProposedWhenThisMemberHasExecutedTheOthers() throws Exception {
        node.submit(client, bundle(3, 1));
        node.submit(client, bundle(4, 2));
        assertThat(proposedNumbers()).containsExactly(1L, 2L);

        commit();
        assertThat(proposedNumbers()).containsExactly(1L, 2L, 3L, 4L);
        commit();
        assertThat(client.replies()).hasSize(4).noneMatch(reply -> reply.contains("BUSY"));
        assertThat(heldBytes()).isZero();
    }

    @Test
    void falseAcknowledgementsGetNothingOrderedBeyondTheLimit() throws Exception {
        for (int number = 3; number < 50; number++) {
            node.submit(client, bundle(number, number - 1));
        }
        assertThat(proposedNumbers()).containsExactly(1L, 2L);
        assertThat(heldBytes()).as("and only the newest bundle is kept").isEqualTo(3L * SIZE);
    }

    @Test
    void aClientThatExceedsTheLimitByItsOwnAccountIsRefused() {
        node.submit(client, bundle(3, 1));
        node.submit(client, bundle(4, 1));
        assertThat(client.replies()).containsExactly("4+1 BUSY");
    }

    @Test
    void aKeepAliveIsNotRefusedForAnsweredBundles() throws Exception {
        node.submit(client, bundle(3, 1));
        node.submit(client, Bundle.keepAlive(identity(CLIENT), 1, 1, 0, CLIENT::sign));
        commit();
        commit();
        assertThat(client.replies()).hasSize(4).noneMatch(reply -> reply.contains("BUSY"));
    }

    @Test
    void anEarlyBundleThatOthersHaveOrderedIsNotProposedAgain() throws Exception {
        node.submit(client, bundle(3, 1));
        agree(bundle(3, 1));
        assertThat(proposedNumbers()).containsExactly(1L, 2L);
        assertThat(heldBytes()).isZero();
    }

    @Test
    void aFormerLeaderRefusesEarlyBundlesToo() throws Exception {
        node.submit(client, bundle(3, 1));
        node.emit(node.main(), new Effect.RoleChanged(Role.FOLLOWER, 2, 2));
        assertThat(client.replies()).contains("3+1 LEADERSHIP_LOST? ask 2");
        assertThat(heldBytes()).isZero();
    }
}
