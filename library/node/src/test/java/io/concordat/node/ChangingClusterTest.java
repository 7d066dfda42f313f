package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Condition;
import io.concordat.api.Group;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.files.ClientFile;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every kind of change, in nodes with ports and disks, while a client writes. */
@Tag("slow")
class ChangingClusterTest {
    @ParameterizedTest
    @CsvSource("raft, 3, pbft")
    void aClientLosesNothingWhileEverythingChanges(String protocol, int nodes, String other, @TempDir Path directory)
            throws Exception {
        try (PortCluster cluster = new PortCluster(directory, protocol, nodes, Map.of("groups", "ledger"));
                ConcordatClient client = ConcordatClient.connect(directory.resolve(ClientFile.NAME))) {
            cluster.program = node -> node.host("ledger", Tally::new).host("ledger", () -> new Tally("2"));
            cluster.startAll();
            cluster.running.values().forEach(node -> eventually("the cluster serves", node::ready));
            AtomicBoolean writes = new AtomicBoolean(true);
            Group ledger = client.group("ledger").within(Duration.ofSeconds(60));
            CompletableFuture<Integer> written = CompletableFuture.supplyAsync(() -> write(ledger, writes));
            try (LockClient locks = LockClient.of(
                            client.group("main"),
                            LockOptions.ofTtl(Duration.ofSeconds(30)).withTimeout(Duration.ofSeconds(60)));
                    HeldLock held = locks.acquire("kept")) {
                change(cluster, other);
                assertThat(held.isHeld()).isTrue();
            } finally {
                writes.set(false);
            }
            Bytes count = Bytes.utf8(written.get().toString());

            for (int node : List.copyOf(cluster.running.keySet())) {
                cluster.stop(node);
            }
            cluster.program = node -> node.host("ledger", () -> new Tally("2"));
            Configuration last = cluster.admin.history().configuration();
            for (ClusterMember member : last.roster().members()) {
                cluster.start(member.node());
            }
            for (Node node : cluster.running.values()) {
                assertThat(node.configuration()).isEqualTo(last);
                assertThat(node.group("ledger").query(Bytes.utf8("count")).get())
                        .isEqualTo(new Outcome.Reply(count));
                assertThat(CounterClient.of(node.group("main"))
                                .add("by " + node.id(), 1)
                                .get()
                                .orThrow())
                        .isEqualTo(1);
            }
            assertThat(cluster.failures).isEmpty();
        }
    }

    /** {@link ConcordatAdminTest} switches in both directions in each build. */
    @Tag("nightly")
    @ParameterizedTest
    @CsvSource("pbft, 4, raft")
    void aClusterThatBeginsUnderPbftLosesNothingEither(
            String protocol, int nodes, String other, @TempDir Path directory) throws Exception {
        aClientLosesNothingWhileEverythingChanges(protocol, nodes, other, directory);
    }

    private static void change(PortCluster cluster, String protocol) throws Exception {
        cluster.admin.set("limits.name-bytes", "128");
        assertThat(cluster.admin.upgrade().group("ledger").orElseThrow().versions())
                .containsExactly("2");
        cluster.admin.promote(cluster.join());
        cluster.admin.rotateKey(2);
        cluster.admin.move(3, cluster.address(8));
        cluster.admin.set("protocol", protocol);
        cluster.admin.replace(1, cluster.join());
        Node removed = cluster.running.get(1);
        eventually("the removed node says so", () -> removed.conditions().stream()
                .anyMatch(condition -> condition.code().equals(Condition.REMOVED)));
        cluster.stop(1);
    }

    /** Each reply counts the commands so far, so it shows a lost or a repeated one. */
    private static int write(Group ledger, AtomicBoolean writes) {
        int count = 0;
        while (writes.get()) {
            assertThat(ledger.submit(Bytes.utf8("x")).join().orThrow().toUtf8()).isEqualTo(Integer.toString(++count));
            Eventually.pace();
        }
        return count;
    }
}
