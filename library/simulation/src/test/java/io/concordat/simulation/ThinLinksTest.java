package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.client.internal.session.ClientSession;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writers of large commands want more than the links of a PBFT group carry. */
@Tag("slow")
class ThinLinksTest {
    private static final int SECONDS = 10;
    private static final long BYTES_PER_SECOND = 2 << 20;
    private static final Bytes COMMAND = Bytes.wrap(new byte[200_000]);

    private long written;
    private long sent;

    @Test
    void theViewStaysAndEachCommandIsSentOnceToEachBackup() {
        CrowdedCluster cluster = write(Revisions.NEWEST, BYTES_PER_SECOND, SECONDS);

        assertThat(cluster.members.stream().map(each -> each.term(1))).containsOnly(0L);
        assertThat(written).isGreaterThan(SECONDS * BYTES_PER_SECOND * 8 / 10);
        assertThat(sent).isLessThan(3 * written * 5 / 4);
    }

    /** Below revision 4 a forward names no slot, and so may be ordered although it has crossed its decision. */
    @ParameterizedTest
    @ValueSource(ints = {3, Revisions.NEWEST})
    void aLinkCarriesNewCommandsAlsoWhenTheyTakeLongerThanTheRequestTimeout(int revision) {
        long rate = 256 << 10;
        write(revision, rate, 18);

        assertThat(written).isGreaterThan(18 * rate * 8 / 10);
    }

    /** Each change of primary discards a proposal that has been on its way for seconds. */
    @Test
    void withRotationSuchALinkCarriesAboutHalfItsRate() {
        long rate = 256 << 10;
        write(Revisions.NEWEST, rate, 18, "5s");

        assertThat(written).isGreaterThan(18 * rate * 45 / 100);
    }

    private CrowdedCluster write(int revision, long bytesPerSecond, int seconds) {
        return write(revision, bytesPerSecond, seconds, "off");
    }

    private CrowdedCluster write(int revision, long bytesPerSecond, int seconds, String turn) {
        CrowdedCluster cluster =
                new CrowdedCluster("pbft", 2, Map.of("pbft.rotation-interval", turn), new CrowdedCluster.Hosting() {
                    @Override
                    public int revision() {
                        return revision;
                    }
                });
        cluster.millisUntilReady();
        ClientSession session = cluster.await(cluster.client(1).openSession(Duration.ofHours(1), CrowdedCluster.LONG));
        cluster.world.network.observe((from, to, frame) -> sent += frame.length());
        cluster.world.network.distance(MILLI, bytesPerSecond);

        for (int writer = 0; writer < 4; writer++) {
            keepWriting(session);
        }
        cluster.pass(seconds * 1_000L);
        return cluster;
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
