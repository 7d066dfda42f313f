package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.GroupStatus;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.error.StartRefused;
import io.concordat.node.internal.process.PortAllocator;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators and host programs see of a node. */
@Tag("slow")
class ObservationTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static HttpResponse<String> get(int port, String path) {
        return HTTP.sendAsync(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
    }

    @Test
    void aNodeServesMetricsHealthAndStatus(@TempDir Path home) throws Exception {
        int port = PortAllocator.freeRun(30);
        new ClusterInit(
                        home.resolve("c"),
                        "raft",
                        3,
                        List.of("127.0.0.1"),
                        port,
                        Map.of("groups", "ledger", "http.enabled", "true"),
                        false)
                .write();
        try (Node first = member(home, 1)) {
            assertThat(get(port + 2, "/livez").statusCode()).isEqualTo(200);
            HttpResponse<String> waiting = get(port + 2, "/readyz");
            assertThat(waiting.statusCode()).as("no quorum runs").isEqualTo(503);
            assertThat(waiting.body()).contains("group ledger").contains("no leader");
            try (Node second = member(home, 2)) {
                first.group("ledger").submit(Bytes.utf8("x")).get(20, SECONDS).orThrow();
                // Node 1 may be a follower. It answers this read only after it has executed the command.
                first.group("ledger")
                        .queryStale(Bytes.utf8("last"), first.group("ledger").position())
                        .get(20, SECONDS)
                        .orThrow();
                second.group("main").readingAt(1).query(Bytes.EMPTY).get(20, SECONDS);
                eventually(
                        "node 1 is ready", () -> get(port + 2, "/readyz").body().equals("ready\n"));
                eventually("its gauge says so", () -> get(port + 2, "/metrics")
                        .body()
                        .contains("concordat_ready{group=\"main\",node=\"1\"} 1.0"));
                String metrics = get(port + 2, "/metrics").body();
                assertThat(metrics)
                        .contains("concordat_commands_total{group=\"ledger\",node=\"1\"} 1.0")
                        .contains("concordat_request_seconds_count{group=\"ledger\",node=\"1\"}")
                        .contains("concordat_machine{figure=\"lock.waiters\",group=\"main\",node=\"1\"} 0.0")
                        .contains("concordat_apply_duration_seconds_bucket{group=\"ledger\",node=\"1\",le=\"0.001\"}")
                        .contains("jvm_memory_used_bytes");
                assertThat(get(port + 2, "/healthz").body()).contains("/readyz");
                assertThat(System.getProperties().stringPropertyNames()).noneMatch(name -> name.contains("httpserver"));
                assertThat(get(port + 12, "/status").body())
                        .startsWith("{\"node\":2,\"groups\":[{\"group\":\"ledger\",\"protocol\":\"raft\",\"role\":\"");
                assertThat(get(port + 2, "/metrics/x").statusCode()).isEqualTo(404);
            }
        }
        try (ServerSocket taken = new ServerSocket(port + 2)) {
            assertThatThrownBy(() -> member(home, 1).close())
                    .isInstanceOf(StartRefused.class)
                    .hasMessageContaining("HTTP port 127.0.0.1:" + taken.getLocalPort());
        }
        member(home, 1).close();
    }

    private static Node member(Path home, int node) throws StartRefused {
        return Concordat.node(home.resolve("c/node-" + node))
                .host("ledger", Tally::new)
                .start();
    }

    @Test
    void aProgramBindsTheMetricsToItsRegistryAndLearnsOfNewLeaders() throws Exception {
        try (TestCluster cluster =
                TestCluster.raft(3).host("ledger", Tally::new).start()) {
            int leader = cluster.leader("ledger");
            int other = leader % 3 + 1;
            SimpleMeterRegistry registry = new SimpleMeterRegistry();
            new NodeMetrics(cluster.node(leader)).bindTo(registry);
            cluster.group("ledger").submit(Bytes.utf8("x")).get(20, SECONDS).orThrow();
            eventually(
                    "the member leads",
                    () -> registry.get("concordat.leader").gauge().value() == 1);
            eventually(
                    "it has counted the command",
                    () -> registry.get("concordat.commands").functionCounter().count() == 1);

            BlockingQueue<GroupStatus> changes = new LinkedBlockingQueue<>();
            AutoCloseable listening = cluster.node(other).onStatusChange("ledger", changes::add);
            cluster.stop(leader);
            GroupStatus now = changes.poll(20, SECONDS);
            while (!now.ready() || now.leader() == leader) {
                now = changes.poll(20, SECONDS);
            }
            assertThat(now.term()).isGreaterThan(1);
            listening.close();
        }
    }

    /** The program closes the node in the listener, and until then the node does not claim to be ready. */
    @Test
    void aFailedNodeIsNotReadyAndCanBeClosedByItsListener(@TempDir Path home) throws Exception {
        CountDownLatch closed = new CountDownLatch(1);
        AtomicReference<Node> running = new AtomicReference<>();
        AtomicReference<GroupStatus> status = new AtomicReference<>();
        running.set(Concordat.node(home)
                .raft("a=127.0.0.1:1")
                .host("main", () -> new StateMachine() {
                    @Override
                    public Bytes apply(Command command) {
                        throw new StackOverflowError("on this replica only");
                    }

                    @Override
                    public Bytes query(Query query) {
                        return Bytes.EMPTY;
                    }

                    @Override
                    public boolean isFast(Bytes request) {
                        return true;
                    }
                })
                .onFailure(reason -> {
                    status.set(running.get().status("main"));
                    running.get().close();
                    closed.countDown();
                })
                .start());
        var unused = running.get().group("main").submit(Bytes.utf8("x"));
        assertThat(closed.await(20, SECONDS)).isTrue();
        assertThat(status.get().ready()).isFalse();
        assertThat(status.get().role()).isEqualTo("failed");
    }
}
