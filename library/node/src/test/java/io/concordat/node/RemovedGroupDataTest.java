package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static io.concordat.node.GroupTypesTest.count;
import static io.concordat.node.GroupTypesTest.indexesTo;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Group;
import io.concordat.api.GroupStatus;
import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.GroupDefinition;
import io.concordat.engine.internal.log.StoredGroups;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.NodeFile;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.storage.StoppedDirectory;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What groups of a type leave on real disks, and what a backup keeps of them. */
@Tag("slow")
class RemovedGroupDataTest {
    /** By the name of the member's directory and of the group. */
    private final Map<String, StoredTally.Store> stores = new ConcurrentHashMap<>();

    @TempDir
    Path home;

    private Function<String, StateMachine> tenantsOf(String member) {
        return name -> new StoredTally(() ->
                stores.computeIfAbsent(member + "/" + name, key -> new StoredTally.Store(() -> stores.remove(key))));
    }

    private void start(PortCluster cluster, int node) throws StartRefused {
        cluster.program = builder ->
                builder.hostType("tenant", tenantsOf("n" + node)).set("log.store", node == 2 ? "segments" : "rocksdb");
        cluster.start(node);
    }

    private static ConcordatClient connect(Path directory) {
        return ConcordatClient.connect(
                directory.resolve(ClientFile.NAME), directory.resolve(ClusterFile.NAME), Duration.ofSeconds(60));
    }

    private static boolean hasFilesOf(Path node, Set<String> groups) {
        File data = node.resolve(NodeFile.DATA).toFile();
        return Set.of(new File(data, "slots").list()).equals(groups)
                && Set.of(new File(data, "snapshots").list()).equals(groups);
    }

    @Test
    void everyMemberGivesTheDiskBackAlsoAfterAnAbsenceOrAFailedAttempt() throws Exception {
        try (PortCluster cluster = new PortCluster(home.resolve("c"), "raft", 3, Map.of());
                ConcordatClient client = connect(cluster.directory)) {
            for (int node = 1; node <= 3; node++) {
                start(cluster, node);
            }
            cluster.admin.createGroups("tenant", List.of("stays", "again", "goes"));
            Group old = client.group("again");
            for (String name : List.of("stays", "again", "goes")) {
                count(client.group(name));
            }
            cluster.admin.saveSnapshots();
            cluster.stop(3);
            stores.get("n1/goes").failsToDelete = true;

            cluster.admin.removeGroups(List.of("again", "goes"));
            cluster.admin.createGroups("tenant", List.of("again", "twin"));
            assertThatThrownBy(() -> count(old)).hasMessageContaining("'again' was removed");
            assertThat(count(client.group("again"))).isEqualTo(1);
            assertThat(count(client.group("stays"))).isEqualTo(2);
            assertThatThrownBy(() -> client.group("goes")).hasMessageContaining("no group 'goes'");
            assertThat(stores).containsKeys("n1/goes", "n3/goes");

            // The new group must wait for the store of its namesake, and the other groups must not.
            CompletableFuture<Void> slowDeletion = new CompletableFuture<>();
            stores.get("n3/again").mayDelete = slowDeletion;
            start(cluster, 3);
            try {
                eventually("the member has caught up", () -> {
                    GroupStatus status = cluster.running.get(3).status("stays");
                    return !cluster.failures.isEmpty()
                            || (cluster.running.get(3).status("main").term() >>> 32 == 3 && status.leader() != 0);
                });
                count(client.group("twin"));
                eventually(
                        "a group of the same change runs",
                        () -> !cluster.failures.isEmpty()
                                || (stores.containsKey("n3/twin")
                                        && !stores.get("n3/twin").value.isEmpty()));
                assertThat(cluster.failures).isEmpty();
                assertThat(stores.get("n3/again").usedDuringDeletion).isFalse();
            } finally {
                slowDeletion.complete(null);
            }
            cluster.stop(1);
            stores.get("n1/goes").failsToDelete = false;
            start(cluster, 1);
            assertThat(count(client.group("again"))).isEqualTo(2);
            for (int node = 1; node <= 3; node++) {
                Path directory = cluster.home(node);
                eventually(
                        "only the present groups have files", () -> hasFilesOf(directory, Set.of("0", "1", "4", "5")));
                String key = "n" + node + "/again";
                eventually(
                        "the new group has the store",
                        () -> stores.containsKey(key) && stores.get(key).value.equals(Bytes.utf8("2")));
            }
            assertThat(stores.keySet()).noneMatch(key -> key.endsWith("/goes"));

            Bytes id = cluster.admin.first().id();
            for (int node = 1; node <= 3; node++) {
                cluster.stop(node);
                try (StoppedDirectory data =
                                new StoppedDirectory(cluster.home(node).resolve(NodeFile.DATA));
                        Disk disk = data.read(id, node)) {
                    assertThat(StoredGroups.in(disk.store())).containsExactly(0, 1, 4, 5);
                }
            }
            assertThat(cluster.failures).isEmpty();
            assertThatThrownBy(() -> Concordat.node(cluster.home(1)).start())
                    .hasMessageContaining("the cluster has the type 'tenant'");
        }
    }

    @Test
    void restoreAndRecoveryKeepTheTypeAndAGroupThatTheBackupLacksBeginsWithAGap() throws Exception {
        Path backup = home.resolve("c.backup");
        BlockingQueue<Long> heard = new LinkedBlockingQueue<>();
        try (PortCluster cluster = new PortCluster(home.resolve("c"), "raft", 1, Map.of());
                ConcordatClient client = connect(cluster.directory)) {
            start(cluster, 1);
            cluster.admin.createGroups("tenant", List.of("gone"));
            cluster.admin.removeGroups(List.of("gone"));
            cluster.admin.createGroups("tenant", List.of("saved"));
            count(client.group("saved"));
            cluster.admin.backup(backup);
            cluster.admin.createGroups("tenant", List.of("lacking"));
            cluster.awaitEpoch(4);
            cluster.running.get(1).listen("lacking", 0, indexesTo(heard));
            count(client.group("lacking"));
            eventually("the change is heard", () -> !heard.isEmpty());
        }
        long oldIndex = heard.remove();
        Path again = home.resolve("again");
        Path member = again.resolve("node-1");
        ClusterRestore.from(backup).into(again);
        try (Node node = Concordat.node(member)
                        .hostType("tenant", tenantsOf("restored"))
                        .start();
                ConcordatAdmin admin = ConcordatAdmin.connect(again.resolve(ClientFile.ADMIN))) {
            admin.createGroups("tenant", List.of("lacking"));
            assertThat(count(node.group("saved"))).isEqualTo(2);
            assertThat(count(node.group("lacking"))).isEqualTo(1);
            node.listen("lacking", oldIndex, indexesTo(heard));
            assertThat(heard.poll(60, SECONDS)).as("a gap").isLessThan(-oldIndex);
        }

        ClusterRecovery.of(member).hostType("tenant", tenantsOf("restored")).run();
        try (Node node = Concordat.node(member)
                .hostType("tenant", tenantsOf("recovered"))
                .start()) {
            assertThat(node.configuration().types()).containsOnlyKeys("tenant");
            assertThat(count(node.group("lacking"))).isEqualTo(2);
        }
    }

    @Test
    void restoreAndRecoveryContinueAboveAGroupThatWasCreatedUnderAClockThatWasAhead() throws Exception {
        Path backup = home.resolve("c.backup");
        long inAnHour = 1_000 * Instant.now().plus(Duration.ofHours(1)).toEpochMilli();
        long reached;
        try (PortCluster cluster =
                new PortCluster(home.resolve("c"), "raft", 1, Map.of("limits.state-bytes", "4MiB"))) {
            start(cluster, 1);
            String version =
                    cluster.admin.createGroups("tenant", List.of()).types().get("tenant");
            cluster.admin.change(next -> next.withGroups(
                    List.of(new GroupDefinition(1, "early", List.of(), List.of(version), next.epoch())),
                    "tenant",
                    inAnHour));
            cluster.admin.backup(backup);
            Group early = cluster.running.get(1).group("early");
            count(early);
            reached = early.position();
            cluster.admin.removeGroups(List.of("early"));
        }

        assertThat(ClusterRestore.from(backup).into(home.resolve("again")).floor())
                .isGreaterThan(reached);
        assertThat(ClusterRecovery.of(home.resolve("c").resolve("node-1"))
                        .hostType("tenant", tenantsOf("n1"))
                        .run()
                        .floor())
                .as("the name of the removed group may be used again")
                .isGreaterThan(reached);
    }

    @Test
    void aMemberThatLosesItsDataDirectoryStillEmptiesTheStoresOfRemovedGroups() throws Exception {
        try (PortCluster cluster = new PortCluster(home.resolve("c"), "raft", 3, Map.of())) {
            for (int node = 1; node <= 3; node++) {
                start(cluster, node);
            }
            cluster.admin.createGroups("tenant", List.of("again", "goes"));
            for (String name : List.of("again", "goes")) {
                count(cluster.running.get(1).group(name));
                eventually(
                        "member 3 has the data",
                        () -> !stores.get("n3/" + name).value.isEmpty());
            }
            cluster.stop(3);
            Path data = cluster.home(3).resolve(NodeFile.DATA);
            Files.move(data, home.resolve("damaged"));
            Files.createDirectory(data);
            cluster.admin.removeGroups(List.of("again", "goes"));
            cluster.admin.createGroups("tenant", List.of("again"));

            start(cluster, 3);

            cluster.awaitEpoch(3);
            eventually("the store is gone", () -> !stores.containsKey("n3/goes"));
            eventually("the member is ready", cluster.running.get(3)::ready);
            assertThat(stores.get("n3/again").value).isEqualTo(Bytes.EMPTY);
            assertThat(cluster.failures).isEmpty();
        }
    }

    @Test
    void aRefusedCreationReleasesTheStoresThatItHasOpenedButNotOneWithData() throws Exception {
        StoredTally.Store foreign = new StoredTally.Store(() -> stores.remove("n1/c"));
        foreign.save("of-another-cluster");
        stores.put("n1/c", foreign);
        try (TestCluster cluster = TestCluster.raft(1)
                .set("client.timeout", "60s")
                .hostType("tenant", tenantsOf("n1"))
                .start()) {
            List<String> names = List.of("a", "b", "c", "d");
            assertThatThrownBy(() -> cluster.createGroups("tenant", names)).hasMessageContaining("move it aside");
            assertThat(stores).containsOnlyKeys("n1/c");
            assertThat(foreign.saved).hasSize(1);
            stores.clear();
            cluster.createGroups("tenant", names);
            assertThat(count(cluster.group("a"))).isEqualTo(1);
        }
    }

    @Test
    void aMemberThatJoinsWithALeftoverStoreSaysSoInItsConditions() throws Exception {
        Map<Integer, StoredTally.Store> ofMember =
                new ConcurrentHashMap<>(Map.of(1, new StoredTally.Store(() -> {}), 2, new StoredTally.Store(() -> {})));
        ofMember.get(2).save("leftover");
        try (TestCluster cluster = TestCluster.raft(1)
                .set("client.timeout", "60s")
                .hostPerMember("tally", member -> () -> new StoredTally(() -> ofMember.get(member)))
                .start()) {
            count(cluster.group("tally"));
            int added = cluster.addLearner();
            eventually(
                    "it names the store",
                    () -> cluster.node(added).conditions().toString().contains("the durable store belongs to"));
            cluster.stop(added);
            ofMember.put(added, new StoredTally.Store(() -> {}));
            cluster.start(added);
            eventually("it has the state", () -> !ofMember.get(added).value.isEmpty());
        }
    }
}
