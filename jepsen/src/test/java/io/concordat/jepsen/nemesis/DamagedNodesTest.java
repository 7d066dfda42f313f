package io.concordat.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.jepsen.nemesis.NemesisContext.DamagedNodes;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If two of three nodes lose their state, it is lost: the second disk may not be damaged before the first has
 * recovered.
 */
@Tag("slow")
class DamagedNodesTest {
    private final DamagedNodes damaged = new DamagedNodes();

    @Test
    void aWipedNodeThatLooksNewHasNotRecovered() {
        damaged.add(1, Map.of(1, whole(1, 40), 2, whole(2, 41), 3, whole(3, 40)));
        assertThat(recovered(whole(1, 1))).as("has no connection yet").isFalse();
        assertThat(recovered(status(1, 41, "recovering"))).isFalse();
        assertThat(recovered(whole(1, 41))).as("what a backup could contain").isFalse();
        assertThat(recovered(whole(1, 42))).isTrue();
    }

    @Test
    void aNodeThatIsDownOrDoesNotAnswerHasNotRecovered() {
        damaged.add(1, Map.of(1, whole(1, 40)));
        assertThat(damaged.allRecovered(Map.of(), Set.of())).isFalse();
        assertThat(damaged.allRecovered(Map.of(1, whole(1, 50)), Set.of(1))).isFalse();
        assertThat(recovered(whole(1, 50))).isTrue();
    }

    @Test
    void aNodeThatIsDamagedAgainMustRecoverAgain() {
        damaged.add(1, Map.of(1, whole(1, 40)));
        damaged.add(1, Map.of(1, whole(1, 60)));
        assertThat(recovered(whole(1, 50))).isFalse();
        assertThat(recovered(whole(1, 61))).isTrue();
    }

    private boolean recovered(StatusReply own) {
        return damaged.allRecovered(Map.of(own.getNode(), own), Set.of());
    }

    private static StatusReply whole(int node, long applied) {
        return status(node, applied, "");
    }

    private static StatusReply status(int node, long applied, String recovery) {
        return StatusReply.newBuilder()
                .setNode(node)
                .setAppliedIndex(applied)
                .setRecovery(recovery)
                .build();
    }
}
