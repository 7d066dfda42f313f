package io.concordat.node;

import static io.concordat.node.GroupTypesTest.count;
import static io.concordat.node.GroupTypesTest.indexesTo;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import io.concordat.remote.ConcordatClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients whose {@code cluster.toml} names a removed group, and lacks a later one. */
@Tag("slow")
class StaleClientFilesTest {
    @TempDir
    Path home;

    private ConcordatClient newClient() throws IOException {
        return ConcordatClient.connectWithText(
                Files.readString(home.resolve("c/client.toml")),
                Files.readString(home.resolve("c/cluster.toml")),
                Duration.ofSeconds(60));
    }

    @Test
    void aNameMeansTheGroupThatHasItAtTheFirstContact() throws Exception {
        reuseAName("raft", 1);
    }

    @Test
    @Tag("nightly")
    void theSameHoldsUnderPbft() throws Exception {
        reuseAName("pbft", 4);
    }

    private void reuseAName(String protocol, int nodes) throws Exception {
        try (PortCluster cluster = new PortCluster(home.resolve("c"), protocol, nodes, Map.of("groups", "acme"))) {
            cluster.program = builder -> builder.host("acme", Tally::new).hostType("tenant", name -> new Tally());
            cluster.startAll();
            try (ConcordatClient client = newClient()) {
                Group unused = client.group("acme");
                client.group("main").query(Bytes.EMPTY).get().orThrow();
                cluster.admin.removeGroups(List.of("acme"));
                cluster.admin.createGroups("tenant", List.of("acme", "globex"));

                assertThatThrownBy(() -> count(unused)).hasMessageContaining("'acme' was removed");
            }

            List.copyOf(cluster.running.keySet()).forEach(cluster::stop);
            try (ConcordatClient client = newClient()) {
                assertThatThrownBy(() -> client.group("globex"))
                        .isInstanceOfSatisfying(
                                ClientException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NO_QUORUM));
                Group early = client.group("acme");
                CompletableFuture<Outcome> first = early.submit(Bytes.EMPTY);
                cluster.startAll();

                assertThat(count(early)).isEqualTo(2);
                assertThat(first.get().orThrow().toUtf8()).isEqualTo("1");
                assertThat(client.group("acme")).isSameAs(early);
                assertThatThrownBy(() -> client.group("globe")).hasMessageContaining("there is no group 'globe'");
            }
            try (ConcordatClient client = newClient()) {
                assertThat(client.group("acme")
                                .query(Bytes.utf8("count"))
                                .get()
                                .orThrow()
                                .toUtf8())
                        .isEqualTo("2");
            }
            try (ConcordatClient client = newClient()) {
                BlockingQueue<Long> heard = new LinkedBlockingQueue<>();
                client.group("acme").listen(0, indexesTo(heard));
                assertThat(heard.poll(60, SECONDS)).as("a change, and no gap").isPositive();
            }
            callAnotherTenantFirst(cluster);
        }
    }

    /** That tenant has skipped the epochs in which the name was used again. */
    private void callAnotherTenantFirst(PortCluster cluster) throws Exception {
        Path old = Files.createDirectory(home.resolve("old"));
        for (String file : List.of("client.toml", "cluster.toml", "epochs")) {
            Files.copy(home.resolve("c").resolve(file), old.resolve(file));
        }
        cluster.admin.removeGroups(List.of("acme"));
        cluster.awaitEpoch(cluster.admin.createGroups("tenant", List.of("acme")).epoch());
        try (ConcordatClient client = ConcordatClient.connect(
                old.resolve("client.toml"), old.resolve("cluster.toml"), Duration.ofSeconds(60))) {
            Group kept = client.group("acme");
            client.group("globex").query(Bytes.EMPTY).get().orThrow();
            assertThat(count(kept)).isEqualTo(1);
        }
    }
}
