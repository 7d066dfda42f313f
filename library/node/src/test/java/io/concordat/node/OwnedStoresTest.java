package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static io.concordat.node.Numbers.add;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.storage.internal.store.StoreDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stores of {@link Concordat#onDisk}: where they are, and what their loss means. */
@Tag("slow")
@NullMarked
class OwnedStoresTest {
    private static final String GROUP = "numbers";
    private static final int ENTRIES = 4;

    @TempDir
    Path home;

    @Test
    void aTestClusterGivesEachMemberAndGroupAStoreAndClosesThem() {
        int open = StoreDirectory.openCount();
        try (TestCluster cluster = TestCluster.raft(1)
                .host(GROUP, Numbers::new)
                .hostType("tenant", Concordat.onDisk(Numbers::new))
                .start()) {
            cluster.createGroups("tenant", List.of("a", "b"));
            List<String> names = List.of(GROUP, "a", "b");
            names.forEach(name -> assertThat(add(cluster.group(name))).isEqualTo(1));
            cluster.deploy(GROUP, List.of(Numbers::new, Concordat.onDisk(Numbers::new)));
            cluster.upgrade();
            cluster.addMember();
            names.forEach(name -> assertThat(add(cluster.group(name))).isEqualTo(2));
            eventually("all stores are open", () -> StoreDirectory.openCount() == open + 6);
            cluster.removeGroups(List.of("b"));
            eventually("those of the removed group are closed", () -> StoreDirectory.openCount() == open + 4);
        }
        assertThat(StoreDirectory.openCount()).isEqualTo(open);
    }

    @Test
    void aNodeInMemoryLeavesNoFiles() throws Exception {
        // The libraries are unpacked into the temporary directory too.
        new RocksDbStore(home.resolve("first")).close();
        String usual = System.setProperty("java.io.tmpdir", home.toString());
        try (Node node =
                Concordat.inMemory().host(GROUP, Concordat.onDisk(Numbers::new)).start()) {
            assertThat(add(node.group(GROUP))).isEqualTo(1);
            assertThat(home).isDirectoryContaining("glob:**/concordat-stores-*");
        } finally {
            System.setProperty("java.io.tmpdir", usual);
        }
        assertThat(home).isDirectoryNotContaining("glob:**/concordat-stores-*");
    }

    @Test
    void aRemovedStoreLeavesTheOperatorsDirectoryForTheNextGroup() throws Exception {
        Path target = home.resolve("target");
        Files.createSymbolicLink(home.resolve("linked"), target);
        Path ofVolume = Files.createDirectories(home.resolve("mounted/lost+found"));
        try (RocksDbStores stores = new RocksDbStores(home)) {
            assertThatThrownBy(() -> stores.of("linked")).hasMessageContaining("link to a missing directory");
            Files.createDirectory(target);

            for (String group : List.of("linked", "mounted", "plain")) {
                stores.of(group).save("0");
                stores.of(group).removed();
            }

            assertThat(target).isEmptyDirectory();
            assertThat(ofVolume).exists();
            assertThat(home.resolve("plain")).doesNotExist();
            assertThat(stores.of("linked").checkpoints()).isEmpty();
            assertThat(stores.of("mounted").checkpoints()).isEmpty();
        }
    }

    /** Afterwards the log alone no longer gives the state. */
    private static void fill(PortCluster cluster) {
        cluster.running.values().forEach(node -> eventually("it is ready", node::ready));
        for (int i = 0; i < ENTRIES; i++) {
            add(cluster.running.get(1).group(GROUP));
            awaitAllApplied(cluster);
            cluster.admin.saveSnapshots();
        }
    }

    private static void awaitAllApplied(PortCluster cluster) {
        long index = cluster.running.get(1).group(GROUP).position();
        for (Node node : cluster.running.values()) {
            eventually(
                    "it has caught up", () -> node.ready() && node.status(GROUP).appliedIndex() >= index);
        }
    }

    @Test
    void theManualsStepsHandStoresOverToTheNodeEvenAfterARefusedStart() throws Exception {
        Path old = home.resolve("old stores");
        try (PortCluster cluster = new PortCluster(home.resolve("c"), "raft", 1, Map.of("groups", GROUP))) {
            try (RocksDbStores stores = new RocksDbStores(old)) {
                cluster.program = node -> node.host(GROUP, stores.onDisk("other-name", Numbers::new));
                cluster.startAll();
                fill(cluster);
                cluster.stop(1);
            }
            cluster.program = node -> node.host(GROUP, Concordat.onDisk(Numbers::new));
            assertThatThrownBy(cluster::startAll).hasMessageContainingAll("lacks the checkpoint", "data/stores");
            Path own = cluster.home(1).resolve("data/stores");
            assertThat(own).doesNotExist();

            Files.move(old.resolve("other-name"), old.resolve(GROUP));
            String page = Files.readString(Path.of("../../docs/use/low-level.md"));
            int steps = page.indexOf("mkdir -p");
            ProcessBuilder shell = new ProcessBuilder("sh", "-ec", page.substring(steps, page.indexOf("```", steps)));
            shell.environment()
                    .putAll(Map.of(
                            "OLD", old.toString(), "NODE", cluster.home(1).toString()));
            assertThat(shell.start().waitFor()).isZero();
            try (Stream<Path> files = Files.walk(own.resolve(GROUP).resolve("checkpoints"))) {
                assertThat(files.toList()).anySatisfy(file -> {
                    assertThat(file).hasExtension("sst");
                    assertThat(Files.getAttribute(file, "unix:nlink")).isNotEqualTo(1);
                });
            }
            assertThat(add(cluster.start(1).group(GROUP))).isEqualTo(ENTRIES + 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "program", "type"})
    void aFirstStartBesideUsedStoresIsRefusedUntilTheVolumeOfTheLogIsMounted(String owner) throws Exception {
        Path data = Files.createDirectories(home.resolve("c/node-1/data"));
        Path beneath = Files.createDirectory(home.resolve("beneath"));
        Path volume = Files.createDirectory(home.resolve("volume"));
        Files.createSymbolicLink(data.resolve("stores"), volume);
        Files.createSymbolicLink(beneath.resolve("stores"), volume);
        Map<String, String> settings = owner.equals("type") ? Map.of() : Map.of("groups", GROUP);
        try (RocksDbStores stores = new RocksDbStores(home.resolve("elsewhere"));
                PortCluster cluster = new PortCluster(home.resolve("c"), "raft", 1, settings)) {
            Files.copy(data.resolve("IDENTITY"), beneath.resolve("IDENTITY"));
            cluster.program = node -> switch (owner) {
                case "node" -> node.host(GROUP, Concordat.onDisk(Numbers::new));
                case "program" -> node.host(GROUP, stores.onDisk(GROUP, Numbers::new));
                default ->
                    node.hostType(
                            "tenant", name -> stores.onDisk(name, Numbers::new).get());
            };
            cluster.startAll();
            if (owner.equals("type")) {
                cluster.admin.createGroups("tenant", List.of(GROUP));
            }
            fill(cluster);
            cluster.stop(1);

            Path unmounted = Files.move(data, home.resolve("unmounted"));
            Files.move(beneath, data);
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> cluster.start(1)).hasMessageContainingAll("never run", "Mount the volume");
            }
            Files.move(data, beneath);
            Files.move(unmounted, data);

            // As after a crash. A seal would reveal the replaced file first.
            Files.delete(data.resolve("SEAL"));
            Files.copy(beneath.resolve("IDENTITY"), data.resolve("IDENTITY"), StandardCopyOption.REPLACE_EXISTING);
            assertThatThrownBy(() -> cluster.start(1)).hasMessageContaining("move that file away");
            Files.move(data.resolve("IDENTITY"), home.resolve("IDENTITY"));

            assertThat(add(cluster.start(1).group(GROUP))).isEqualTo(ENTRIES + 1);
        }
    }

    @Test
    void theLossOfEitherVolumeIsRefusedAndAReplacedDiskCatchesUp() throws Exception {
        Path data = Files.createDirectories(home.resolve("c/node-3/data"));
        Path volume = Files.createDirectory(home.resolve("volume"));
        Files.createSymbolicLink(data.resolve("stores"), volume);
        try (PortCluster cluster = new PortCluster(home.resolve("c"), "raft", 3, Map.of("groups", GROUP))) {
            cluster.program = node -> node.host(GROUP, Concordat.onDisk(Numbers::new));
            cluster.startAll();
            fill(cluster);
            cluster.stop(3);

            Path unmounted = Files.move(volume, home.resolve("unmounted"));
            assertThatThrownBy(() -> cluster.start(3)).hasMessageContaining("link to a missing directory");
            Files.createDirectory(volume);
            assertThatThrownBy(() -> cluster.start(3)).hasMessageContaining("its volume is not mounted");
            Files.delete(volume);
            Files.move(unmounted, volume);
            cluster.start(3);
            awaitAllApplied(cluster);
            cluster.stop(3);

            Files.move(data, home.resolve("lost"));
            Files.createSymbolicLink(Files.createDirectory(data).resolve("stores"), volume);
            assertThatThrownBy(() -> cluster.start(3)).hasMessageContainingAll("no IDENTITY", "data/stores");

            Files.move(volume.resolve(GROUP), home.resolve("aside"));
            Files.createDirectory(volume.resolve("lost+found"));
            cluster.start(3);
            assertThat(add(cluster.running.get(1).group(GROUP))).isEqualTo(ENTRIES + 1);
            awaitAllApplied(cluster);
            assertThat(volume.resolve(GROUP)).isNotEmptyDirectory();
            assertThat(cluster.failures).isEmpty();
        }
    }
}
