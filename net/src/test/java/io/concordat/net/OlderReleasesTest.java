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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A probe plays node 1 with the hellos of other releases, and node 2 is of this one. */
class OlderReleasesTest {
    private final TestCluster cluster = new TestCluster(false, 2);
    private final Recorder two = new Recorder(22);
    private final SortedMap<String, String> agreed = new TreeMap<>(Map.of(Hello.ENGINE, "10"));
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

    private String dial(String release) throws Exception {
        Hello hello = new Hello(
                1,
                1,
                TestCluster.CLUSTER,
                ConnectionRole.PEER,
                1,
                2,
                Lane.CONTROL,
                1,
                Recorder.facts(7),
                agreed,
                cluster.keys.get(1).publicKey(),
                0,
                Bytes.EMPTY,
                release);
        return probe.dial(cluster.peerAddress(2), null, hello);
    }

    @ParameterizedTest
    @CsvSource({"'', WRONG_VERSION", "0.15.0, welcome"})
    void aMemberMustBeOfTheLastReleaseAtLeast(String release, String answer) throws Exception {
        start();

        assertThat(dial(release)).isEqualTo(answer);
    }

    @ParameterizedTest
    @CsvSource({"'', WRONG_VERSION", "0.15.0, welcome"})
    void soMustAClient(String release, String answer) throws Exception {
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
                Bytes.EMPTY,
                release);

        assertThat(probe.dial(start().clientAddress(), null, hello)).isEqualTo(answer);
    }
}
