package io.concordat.net.internal.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.Release;
import io.concordat.net.Probe;
import io.concordat.net.Recorder;
import io.concordat.net.TestCluster;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Hello.ConnectionRole;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerHello;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Node 2 accepts from node 1, whose every single connection is ours to make and break. */
@Timeout(60)
class PeerLinkTest {
    private final Recorder two = new Recorder(22);

    @Test
    void lanesStandTogetherAndFallTogether() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 2);
                Probe control = probe(cluster);
                Probe replication = probe(cluster);
                Probe bulk = probe(cluster)) {
            started(cluster);
            assertThat(dial(cluster, control, Lane.CONTROL, 7, 1)).isEqualTo("welcome");
            assertThat(dial(cluster, replication, Lane.REPLICATION, 7, 1)).isEqualTo("welcome");
            assertThat(two.quiet()).isTrue();
            assertThat(dial(cluster, bulk, Lane.BULK, 7, 1)).isEqualTo("welcome");
            assertThat(two.next()).isEqualTo(new Recorder.Report("connected 1", Recorder.facts(7)));

            bulk.close();
            assertThat(two.next()).isEqualTo(new Recorder.Report("disconnected 1", true));
            // A lane of the set that fell cannot stand up again alone; the next set can.
            try (Probe late = probe(cluster)) {
                assertThat(dial(cluster, late, Lane.BULK, 7, 1)).isEqualTo("BUSY");
                for (Lane lane : Lane.values()) {
                    assertThat(dial(cluster, late, lane, 7, 2)).isEqualTo("welcome");
                }
                assertThat(two.next().what()).isEqualTo("connected 1");
            }
        }
    }

    @Test
    void aNewerAttemptOrIncarnationReplacesTheOldOne() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 2);
                Probe probe = probe(cluster)) {
            started(cluster);
            for (Lane lane : Lane.values()) {
                dial(cluster, probe, lane, 7, 5);
            }
            assertThat(two.next().what()).isEqualTo("connected 1");
            assertThat(dial(cluster, probe, Lane.CONTROL, 7, 4)).isEqualTo("BUSY");
            assertThat(two.quiet()).isTrue();
            // The same incarnation dials again: only the network had failed.
            assertThat(dial(cluster, probe, Lane.CONTROL, 7, 6)).isEqualTo("welcome");
            assertThat(two.next()).isEqualTo(new Recorder.Report("disconnected 1", false));
            for (Lane lane : new Lane[] {Lane.REPLICATION, Lane.BULK}) {
                dial(cluster, probe, lane, 7, 6);
            }
            assertThat(two.next().what()).isEqualTo("connected 1");
            // A new incarnation counts its attempts from 1 and replaces the old one at once.
            assertThat(dial(cluster, probe, Lane.CONTROL, 8, 1)).isEqualTo("welcome");
            assertThat(two.next()).isEqualTo(new Recorder.Report("disconnected 1", true));
        }
    }

    @Test
    void aReplacedProcessIsRefusedOnlyWhileItsSuccessorIsConnected() throws Exception {
        try (TestCluster cluster = new TestCluster(false, 2);
                Probe first = probe(cluster)) {
            started(cluster);
            assertThat(dial(cluster, first, Lane.CONTROL, 7, 1)).isEqualTo("welcome");
            try (Probe second = probe(cluster)) {
                long began = System.nanoTime();
                for (Lane lane : Lane.values()) {
                    assertThat(dial(cluster, second, lane, 8, 1)).isEqualTo("welcome");
                }
                assertThat(two.next().what()).isEqualTo("connected 1");
                String answer = dial(cluster, first, Lane.CONTROL, 7, 2);
                // A stalled machine may have used up the second one's turn.
                if (System.nanoTime() - began < PeerProcesses.TURN_NANOS) {
                    assertThat(answer).isEqualTo("BUSY");
                    assertThat(two.quiet()).isTrue();
                }
            }
            assertThat(two.next().what()).isEqualTo("disconnected 1");
            assertThat(dial(cluster, first, Lane.CONTROL, 7, 3)).isEqualTo("welcome");
        }
    }

    private void started(TestCluster cluster) {
        cluster.bound(cluster.config(2)).start(two, two);
    }

    private static Probe probe(TestCluster cluster) {
        return new Probe(cluster.security(cluster.keys.get(1)));
    }

    private static String dial(TestCluster cluster, Probe probe, Lane lane, long incarnation, long attempt)
            throws Exception {
        Bytes key = cluster.keys.get(1).publicKey();
        PeerHello facts = Recorder.facts(incarnation);
        Hello hello = new Hello(
                1,
                1,
                TestCluster.CLUSTER,
                ConnectionRole.PEER,
                1,
                2,
                lane,
                attempt,
                facts,
                TestCluster.AGREED,
                key,
                0,
                Bytes.EMPTY,
                Release.NUMBER);
        return probe.dial(cluster.peerAddress(2), null, hello);
    }
}
