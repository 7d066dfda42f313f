package io.concordat.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Hello.ConnectionRole;
import io.concordat.transport.Transport.Lane;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A probe plays node 1 with the hellos of other releases, and node 2 is of this one. */
class OlderReleasesTest {
    private final TestCluster cluster = new TestCluster(false, 2);
    private final Recorder two = new Recorder(22);
    private final SortedMap<String, String> agreed = new TreeMap<>(Map.of(Hello.ENGINE, "9"));
    private final Probe probe = new Probe(cluster.security(cluster.keys.get(1)), agreed);

    @AfterEach
    void close() throws Exception {
        probe.close();
        cluster.close();
    }

    private NettyTransport start() {
        NettyTransport node = cluster.bound(new NettyTransport.Config(
                2,
                TestCluster.CLUSTER,
                agreed,
                TestCluster.loopback(0),
                TestCluster.loopback(0),
                cluster.config(2).peers(),
                cluster.security(cluster.keys.get(2)),
                Limits.DEFAULTS,
                1));
        node.start(two, two);
        return node;
    }

    private String dial(Lane lane, long incarnation, long attempt, int abilities, String release) throws Exception {
        Hello hello = new Hello(
                1,
                1,
                TestCluster.CLUSTER,
                ConnectionRole.PEER,
                1,
                2,
                lane,
                attempt,
                Recorder.facts(incarnation),
                agreed,
                cluster.keys.get(1).publicKey(),
                0,
                abilities,
                Bytes.EMPTY,
                release);
        return probe.dial(cluster.peerAddress(2), null, hello);
    }

    private void connect(long incarnation) throws Exception {
        for (Lane lane : Lane.values()) {
            assertThat(dial(lane, incarnation, 1, Hello.ABILITIES, "")).isEqualTo("welcome");
        }
        assertThat(two.next().what()).isEqualTo("connected 1");
    }

    @ParameterizedTest
    @CsvSource({
        "9, 3, '', WRONG_VERSION",
        "9, 7, '', welcome",
        "4, 7, '', welcome",
        "3, 7, '', WRONG_VERSION",
        "3, 7, 0.15.0, welcome"
    })
    void theHelloShowsAnEarlyReleaseAndARevisionThatTheLastOneCannotShare(
            String revision, int abilities, String release, String answer) throws Exception {
        agreed.put(Hello.ENGINE, revision);
        start();

        assertThat(dial(Lane.CONTROL, 7, 1, abilities, release)).isEqualTo(answer);
    }

    @Test
    void aClientOfAnEarlyReleaseIsRefused() throws Exception {
        Hello hello = new Hello(
                1,
                1,
                TestCluster.CLUSTER,
                ConnectionRole.CLIENT,
                0,
                2,
                null,
                0,
                Hello.NO_FACTS,
                new TreeMap<>(),
                cluster.client.publicKey(),
                0,
                1,
                Bytes.EMPTY,
                "");

        assertThat(probe.dial(start().clientAddress(), null, hello)).isEqualTo("WRONG_VERSION");
    }

    @Test
    void aMemberWhoseStatusNamesAnOlderReleaseIsRefusedUntilItRestartsWithTheLastOne() throws Exception {
        NettyTransport node = start();
        connect(7);
        String[] release = {"0.13.0"};

        node.askReleasesBy(member -> CompletableFuture.completedFuture(release[0]));

        assertThat(two.next().what()).isEqualTo("disconnected 1");
        assertThat(dial(Lane.CONTROL, 7, 2, Hello.ABILITIES, "")).isEqualTo("WRONG_VERSION");
        release[0] = "0.14.0";
        connect(8);
        assertThat(two.quiet()).isTrue();
    }
}
