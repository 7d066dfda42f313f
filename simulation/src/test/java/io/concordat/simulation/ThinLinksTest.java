package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.ClientSession;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Writers of large commands want more than the links of a PBFT group carry. */
class ThinLinksTest {
    private static final int SECONDS = 10;
    private static final long BYTES_PER_SECOND = 2 << 20;
    private static final Bytes COMMAND = Bytes.wrap(new byte[200_000]);

    private long written;
    private long sent;

    @Test
    void theViewStaysAndEachCommandIsSentOnceToEachBackup() {
        CrowdedCluster cluster = new CrowdedCluster("pbft", 2, Map.of());
        cluster.millisUntilReady();
        ClientSession session = cluster.await(cluster.client(1).openSession(Duration.ofHours(1), CrowdedCluster.LONG));
        cluster.world.network.observe((from, to, frame) -> sent += frame.length());
        cluster.world.network.distance(MILLI, BYTES_PER_SECOND);

        for (int writer = 0; writer < 4; writer++) {
            keepWriting(session);
        }
        cluster.pass(SECONDS * 1_000);

        assertThat(cluster.members.stream().map(each -> each.term(1))).containsOnly(0L);
        assertThat(written).isGreaterThan(SECONDS * BYTES_PER_SECOND * 8 / 10);
        assertThat(sent).isLessThan(3 * written * 5 / 4);
    }

    private void keepWriting(ClientSession session) {
        CompletableFuture<?> unused = session.submit(COMMAND, CrowdedCluster.LONG)
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Reply) {
                        written += COMMAND.length();
                        keepWriting(session);
                    }
                });
    }
}
