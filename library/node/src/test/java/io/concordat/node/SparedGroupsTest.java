package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.Right;
import io.concordat.change.internal.EpochStart;
import io.concordat.crypto.Verifier;
import io.concordat.engine.internal.log.LogAudit;
import io.concordat.error.StartRefused;
import io.concordat.files.ClusterFile;
import io.concordat.files.NodeFile;
import io.concordat.protocol.ProofRules;
import io.concordat.remote.internal.Protocols;
import io.concordat.storage.OfflineVerify;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups with durable stores that are in different epochs, on real disks. */
@Tag("slow")
class SparedGroupsTest {
    private final Map<String, StoredTally.Store> stores = new ConcurrentHashMap<>();

    @TempDir
    Path home;

    private Function<String, StateMachine> tenantsOf(String member) {
        return name -> new StoredTally(
                () -> stores.computeIfAbsent(member + "/" + name, key -> new StoredTally.Store(() -> {})));
    }

    private Node start(PortCluster cluster, int node) throws StartRefused {
        cluster.program = builder -> builder.hostType("tenant", tenantsOf("n" + node));
        return cluster.start(node);
    }

    private static List<String> countInEach(Node node) {
        return List.of("spared", "keyed", "late").stream()
                .map(name ->
                        node.group(name).submit(Bytes.EMPTY).join().orThrow().toUtf8())
                .toList();
    }

    @Test
    void aMemberCatchesUpIsVerifiedAndIsRecoveredAcrossSkippedEpochs() throws Exception {
        Path survivor;
        try (PortCluster cluster =
                new PortCluster(home.resolve("c"), "raft", 3, Map.of("limits.state-bytes", "4MiB"))) {
            for (int node = 1; node <= 3; node++) {
                start(cluster, node);
            }
            cluster.admin.createGroups("tenant", List.of("spared", "keyed"));
            cluster.awaitEpoch(1);
            cluster.stop(3);
            cluster.admin.createGroups("tenant", List.of("late"));
            countInEach(cluster.running.get(1));
            cluster.admin.addClient("tenant", List.of(Right.write("keyed", "")));
            cluster.admin.createGroups("tenant", List.of("last"));
            cluster.admin.revokeClient("tenant");

            Node returned = start(cluster, 3);
            cluster.awaitEpoch(5);
            cluster.stop(1);

            assertThat(countInEach(returned)).containsOnly("2");
            cluster.admin.addClient("other", List.of(Right.read("late", "")));
            assertThat(countInEach(returned)).containsOnly("3");
            assertThat(List.of("main", "spared", "keyed", "late"))
                    .map(name -> returned.status(name).term() >> Integer.SIZE)
                    .containsExactly(6L, 1L, 5L, 6L);
            cluster.admin.set("limits.state-by-group", "last=2MiB");
            assertThat(cluster.admin.removeGroups(List.of("last")).epochOf(1)).isOne();
            survivor = cluster.home(3);
        }
        ClusterFile file = ClusterFile.read(survivor.resolve(ClusterFile.NAME));
        ProofRules raft = Protocols.named("raft").proofs();
        LogAudit.Epochs epochs = new LogAudit.Epochs(
                file.history(), List.of(0), EpochStart.PLAIN.withSettings(file.settings()), protocol -> raft);
        OfflineVerify.Verification found = OfflineVerify.verify(
                survivor.resolve(NodeFile.DATA),
                new LogAudit.AuditTerms(file.limits(), file.genesis(), raft, new Verifier.Ed25519Verifier(), epochs),
                List.of(0));
        assertThat(found.mismatches()).isEmpty();
        assertThat(found.groups()).hasSize(4);

        ClusterRecovery.of(survivor).hostType("tenant", tenantsOf("n3")).run();
        try (Node node = Concordat.node(survivor)
                .hostType("tenant", tenantsOf("recovered"))
                .start()) {
            assertThat(countInEach(node)).containsOnly("4");
        }
    }
}
