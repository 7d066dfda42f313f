package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.WordCounts.Word;
import example.released.CopiedStore;
import io.concordat.Concordat;
import io.concordat.api.DurableStore;
import io.concordat.api.DurableStore.Summary;
import io.concordat.api.Node;
import io.concordat.api.TypedGroup;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.store.StoreState;
import io.concordat.error.StartRefused;
import io.concordat.node.ClusterRecovery;
import io.concordat.node.ClusterRestore;
import io.concordat.node.RocksDbStore;
import io.concordat.node.RocksDbStores;
import io.concordat.node.TestCluster;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.raft.RaftFactory;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.SimulationResult;
import io.concordat.simulation.Workload;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RocksDbStoreTest {
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes HIGH = Bytes.fromHex("ff");
    private static final Word WORD = new Word("hello");

    private final List<RocksDbStore> stores = new ArrayList<>();

    @TempDir
    Path home;

    private RocksDbStore open(String name) {
        try {
            stores.add(new RocksDbStore(home.resolve(name)));
            RocksDbStore store = stores.get(stores.size() - 1);
            assertThat(store.summary().bytes()).isZero();
            // For the tests without a node.
            StoreState.of(store).checkWritesWith(() -> {});
            return store;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @AfterEach
    void closeStores() throws IOException {
        for (RocksDbStore store : stores) {
            store.close();
        }
    }

    private static byte[] content(DurableStore store, String checkpoint) throws IOException {
        try (InputStream in = store.read(checkpoint)) {
            return in.readAllBytes();
        }
    }

    @Test
    void aCheckpointKeepsItsStateAndGivesItToAnotherStore() throws IOException {
        RocksDbStore store = open("one");
        store.state().put(A, Bytes.utf8("old"));
        store.state().put(A, Bytes.utf8("kept"));
        store.state().put(HIGH, Bytes.EMPTY);
        store.state().put(Bytes.EMPTY, A);
        store.state().remove(Bytes.EMPTY);
        Summary saved = store.summary();
        store.save("1");
        store.state().put(A, Bytes.utf8("later"));

        byte[] content = content(store, "1");
        RocksDbStore other = open("other");
        assertThat(other.receive("2", new ByteArrayInputStream(content))).isEqualTo(saved);
        assertThat(saved.bytes()).isEqualTo(content.length);
        other.revert("2");
        store.revert("1");
        store.delete("1");
        for (RocksDbStore each : stores) {
            assertThat(each.state().get(A)).isEqualTo(Bytes.utf8("kept"));
            assertThat(each.summary()).isEqualTo(saved);
        }
        assertThat(store.checkpoints()).isEmpty();
    }

    @Test
    void aDirectoryWithOtherFilesIsRefusedAndLeftAsItIs() throws IOException {
        Path thesis = Files.createDirectories(home.resolve("working")).resolve("thesis.txt");
        Files.writeString(thesis, "years of work");
        assertThatThrownBy(() -> new RocksDbStore(home)).hasMessageContaining("is no store");
        assertThat(thesis).hasContent("years of work");
    }

    @Test
    void aStoreThatIsOpenCannotBeOpenedAgain() throws IOException {
        RocksDbStore first = open("one");
        assertThatThrownBy(() -> new RocksDbStore(home.resolve("one"))).hasMessageContaining("is open already");
        first.close();
        assertThat(open("one").checkpoints()).isEmpty();
    }

    @Test
    void aStoreThatNoNodeUsesRefusesWrites() throws IOException {
        try (RocksDbStore store = new RocksDbStore(home.resolve("one"))) {
            assertThatThrownBy(() -> store.state().put(A, A)).hasMessageContaining("durableStore()");
        }
    }

    @Test
    void forgedContentLeavesNoCheckpoint() throws IOException {
        RocksDbStore store = open("one");
        store.state().put(A, A);
        store.save("1");
        Bytes entry = Bytes.wrap(content(store, "1"));
        for (Bytes forged :
                List.of(Bytes.concat(entry, entry), entry.slice(0, 9), Bytes.fromHex("017fffffff00000000"))) {
            assertThatThrownBy(() -> store.receive("2", new ByteArrayInputStream(forged.toArray())))
                    .isInstanceOf(IOException.class);
        }
        assertThat(store.checkpoints()).containsExactly("1");
    }

    /** A node does not wait for ever for its threads, and a closed database of RocksDB crashes the JVM. */
    @Test
    void aCallAfterTheCloseFails() throws IOException {
        RocksDbStore store = open("one");
        store.save("1");
        store.close();

        assertThatThrownBy(() -> store.state().get(A)).hasMessageContaining("is closed");
        assertThatThrownBy(() -> store.state().put(A, A)).hasMessageContaining("is closed");
        assertThatThrownBy(() -> store.save("2")).hasMessageContaining("is closed");
        assertThatThrownBy(() -> store.revert("1")).hasMessageContaining("is closed");
    }

    private long countOnce(String member, String storeName) throws Exception {
        try (RocksDbStore store = new RocksDbStore(home.resolve(storeName));
                Node node = Concordat.node(home.resolve(member))
                        .raft("a=127.0.0.1:7400")
                        .set("client.timeout", "120s")
                        .host("words", () -> new WordCounts(store))
                        .start()) {
            return new TypedGroup<>(node.group("words"), WordCounts.CODEC)
                    .call(WORD)
                    .get();
        }
    }

    @Test
    void restartsRepeatNoCommandAndAnotherClusterCannotTakeTheStore() throws Exception {
        assertThat(countOnce("node", "store")).isEqualTo(1);
        assertThatThrownBy(() -> countOnce("stranger", "store"))
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("the durable store belongs to node 1 in group 0 of cluster");
        assertThat(countOnce("node", "store")).isEqualTo(2);
        assertThat(countOnce("node", "empty")).as("the log is still whole").isEqualTo(3);
    }

    private long countAt(Path member, RocksDbStore store) throws Exception {
        try (Node node = Concordat.node(member)
                .set("client.timeout", "120s")
                .host("words", () -> new WordCounts(store))
                .start()) {
            return new TypedGroup<>(node.group("words"), WordCounts.CODEC)
                    .call(WORD)
                    .get();
        }
    }

    @Test
    void restoreAndRecoveryCarryTheStoreIntoANewCluster() throws Exception {
        int port = PortAllocator.freeRun(20);
        RocksDbStore first = open("first");
        Path backup = home.resolve("backup");
        try (Node node = Concordat.node(home.resolve("old"))
                        .raft("a=127.0.0.1:" + port)
                        .openPorts()
                        .set("client.timeout", "120s")
                        .host("words", () -> new WordCounts(first))
                        .start();
                ConcordatAdmin admin = ConcordatAdmin.connect(home.resolve("old/admin.toml"))) {
            TypedGroup<WordCounts.Request, Object> words = new TypedGroup<>(node.group("words"), WordCounts.CODEC);
            assertThat(words.call(WORD).get()).isEqualTo(1);
            // More than one piece.
            for (String letter : List.of("a", "b", "c", "d", "e")) {
                words.call(new Word(letter.repeat(250_000))).get();
            }
            admin.within(Duration.ofMinutes(2)).backup(backup);
        }
        ClusterRestore.from(backup).basePort(port + 10).into(home.resolve("new"));
        Path member = home.resolve("new/node-1");
        assertThatThrownBy(() -> countAt(member, first)).hasMessageContaining("needs empty ones");
        RocksDbStore restored = open("restored");
        assertThat(countAt(member, restored)).isEqualTo(2);
        assertThatThrownBy(() -> countAt(member, open("empty"))).hasMessageContaining("lacks the checkpoint");

        long floor = ClusterRecovery.of(member)
                .host("words", () -> new WordCounts(restored))
                .run()
                .floor();
        RocksDbStore recovered = open("recovered");
        assertThat(countAt(member, recovered)).isEqualTo(3);
        assertThat(recovered.summary().bytes()).isEqualTo(first.summary().bytes());

        List<String> checkpoints = recovered.checkpoints();
        ClusterRecovery back = ClusterRecovery.of(member)
                .host("words", () -> new WordCounts(recovered))
                .until("words", floor + 1);
        assertThat(back.preview().get(0)).contains("1 command will be dropped");
        back.run();
        assertThat(countAt(member, open("earlier"))).isEqualTo(3);
        assertThat(recovered.checkpoints()).as("the old member can still start").containsAll(checkpoints);
    }

    @Test
    void aMemberThatIsAddedToATestClusterGetsTheStore() throws Exception {
        TestCluster.Builder builder = TestCluster.raft(1)
                .set("client.timeout", "120s")
                .hostPerMember("words", member -> {
                    RocksDbStore store = open("member-" + member);
                    return () -> new WordCounts(store);
                });
        try (TestCluster cluster = builder.start()) {
            assertThat(cluster.group("words", WordCounts.CODEC).call(WORD).get())
                    .isEqualTo(1);
            cluster.addMember();
        }
        assertThat(stores.get(1).state().get(Bytes.utf8(WORD.text()))).isEqualTo(Bytes.utf8("1"));
    }

    @Test
    void theDirectoriesOfTheCopiedExampleOpenWithEqualSummariesInBothDirections() throws IOException {
        Summary first;
        byte[] content;
        try (CopiedStore old = new CopiedStore(home.resolve("one"))) {
            assertThat(old.summary().bytes()).isZero();
            old.put(A, HIGH);
            old.put(Bytes.EMPTY, Bytes.EMPTY);
            old.save("1");
            first = old.summary();
            content = content(old, "1");
        }
        RocksDbStore store = open("one");
        store.revert("1");
        assertThat(store.summary()).isEqualTo(first);
        assertThat(content(store, "1")).isEqualTo(content);
        store.state().put(HIGH, store.state().get(A));
        store.state().remove(A);
        store.save("2");
        Summary second = store.summary();
        store.close();

        try (CopiedStore old = new CopiedStore(home.resolve("one"))) {
            old.revert("2");
            assertThat(old.get(HIGH)).contains(HIGH);
            assertThat(old.summary()).isEqualTo(second);
            assertThat(old.receive("3", new ByteArrayInputStream(content(old, "2"))))
                    .isEqualTo(second);
        }
    }

    @Test
    void theStoreOfARemovedGroupIsDeletedAndItsNameBeginsAgain() throws Exception {
        try (RocksDbStores all = new RocksDbStores(home);
                TestCluster cluster = TestCluster.raft(1)
                        .set("client.timeout", "120s")
                        .services("counter")
                        .hostType("words", name -> new WordCounts(all.of(name)))
                        .start()) {
            List<RocksDbStore> used = new ArrayList<>();
            for (int round = 0; round < 2; round++) {
                cluster.createGroups("words", List.of("tenant"));
                assertThat(cluster.group("tenant", WordCounts.CODEC).call(WORD).get())
                        .isEqualTo(1);
                used.add(all.of("tenant"));
                cluster.removeGroups(List.of("tenant"));
            }
            assertThat(used).doesNotHaveDuplicates();
            all.of("other").removed();
            assertThat(home.resolve("other")).doesNotExist();
            assertThatThrownBy(() -> all.of("..")).hasMessageContaining("not the name of a group");
        }
    }

    @Test
    void aMachineOnTheStoreRunsInTheSimulator() {
        Workload.Source words = random -> WordCounts.CODEC.requests().encode(new Word("w" + random.below(9)));
        Workload.Source counts =
                random -> WordCounts.CODEC.requests().encode(new WordCounts.CountOf("w" + random.below(9)));
        RocksDbStore unused = open("unused");
        SimulationResult result = Simulation.of(new RaftFactory())
                .machine(() -> new WordCounts(unused), words, counts)
                .machinesPerMember(() -> {
                    RocksDbStore store = open("member-" + stores.size());
                    return () -> new WordCounts(store);
                })
                .faults("crash")
                .time(Duration.ofSeconds(2))
                .run(1);
        assertThat(result.violations()).isEmpty();
        assertThat(stores.get(1).summary().bytes()).isPositive();
    }

    @Test
    void membersCannotShareAStore() {
        RocksDbStore shared = open("shared");
        assertThatThrownBy(() -> TestCluster.raft(2)
                        .host("words", () -> new WordCounts(shared))
                        .start())
                .hasMessageContaining("needs a store of its own");
    }
}
