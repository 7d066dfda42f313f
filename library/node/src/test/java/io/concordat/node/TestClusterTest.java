package io.concordat.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.services.counter.CounterClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a user's unit test does with a whole cluster. */
@Tag("slow")
class TestClusterTest {
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aClusterInMemoryOutlivesItsLeaderAndTakesItBack(String protocol) throws Exception {
        try (TestCluster cluster = (protocol.equals("raft") ? TestCluster.raft(3) : TestCluster.pbft(4))
                .host("ledger", Tally::new)
                .start()) {
            assertThat(submit(cluster, "first")).isEqualTo("1");
            int leader = cluster.leader("ledger");
            cluster.stop(leader);
            assertThat(submit(cluster, "second")).isEqualTo("2");
            cluster.start(leader);
            Outcome last = cluster.node(leader)
                    .group("ledger")
                    .query(Bytes.utf8("last"))
                    .get(20, SECONDS);
            assertThat(last).isEqualTo(new Outcome.Reply(Bytes.utf8("second")));
            assertThatThrownBy(() -> cluster.start(leader)).hasMessageContaining("runs already");
        }
    }

    @Test
    void itTakesTheCommandsOfANewClusterAndManyReadsOfThem() throws Exception {
        try (TestCluster cluster =
                TestCluster.raft(1).host("ledger", Tally::new).start()) {
            assertThat(submit(cluster, "x".repeat(1_500_000))).isEqualTo("1");
            assertThat(cluster.group("ledger").submit(new byte[2 << 20]).get(20, SECONDS))
                    .asString()
                    .contains("limits.command-bytes");

            List<CompletableFuture<Boolean>> reads = Stream.generate(() -> cluster.node(1)
                            .group("ledger")
                            .within(Duration.ofSeconds(60))
                            .query(Bytes.utf8("last"))
                            .thenApply(Outcome.Reply.class::isInstance))
                    .limit(40)
                    .toList();
            assertThat(reads).allMatch(CompletableFuture::join);
        }
    }

    @Test
    void settingsChooseTheProtocolAndTheServices() {
        try (TestCluster cluster = TestCluster.raft(4)
                .services("lock")
                .set("protocol", "pbft")
                .set("services", "counter")
                .start()) {
            assertThat(cluster.configuration().roster().protocol()).isEqualTo("pbft");
            assertThat(cluster.configuration().groups().get(0).services()).containsExactly("counter", "lock");
        }
        assertThatThrownBy(() -> TestCluster.raft(3).set("protocol", "paxos"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("paxos", "pbft");
    }

    @Test
    void servicesAreMountedByName() throws Exception {
        try (TestCluster cluster =
                TestCluster.raft(3).services("counter", "lock").start()) {
            assertThat(CounterClient.of(cluster.group("main"))
                            .add("x", 2)
                            .get(20, SECONDS)
                            .orThrow())
                    .isEqualTo(2);
        }
        assertThatThrownBy(() -> TestCluster.raft(3).set("limits.nmae-bytes", "10"))
                .hasMessageContaining("limits.name-bytes");
    }

    private static String submit(TestCluster cluster, String command) throws Exception {
        return cluster.group("ledger")
                .submit(Bytes.utf8(command))
                .get(20, SECONDS)
                .orThrow()
                .toUtf8();
    }
}
