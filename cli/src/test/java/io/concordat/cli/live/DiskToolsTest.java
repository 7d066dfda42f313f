package io.concordat.cli.live;

import static io.concordat.cli.Eventually.eventually;
import static io.concordat.cli.NoteBook.CODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.cli.NoteBook;
import io.concordat.cli.Ran;
import io.concordat.engine.internal.state.store.StorePurge;
import io.concordat.engine.internal.state.store.StoreState;
import io.concordat.error.StartRefused;
import io.concordat.error.internal.Advice;
import io.concordat.node.RocksDbStores;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import io.concordat.storage.internal.store.StoreDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

/** The operator's commands on a machine that is hosted on disk. */
@Tag("slow")
class DiskToolsTest {
    private static final String SECRET = "Zq8xW3vK7pL2mN9r";

    @TempDir
    Path home;

    private final TreeMap<Integer, Node> members = new TreeMap<>();
    private final CompletableFuture<String> failure = new CompletableFuture<>();
    private List<Supplier<StateMachine>> versions = List.of(Concordat.onDisk(NoteBook::new));

    private int basePort;

    @AfterEach
    void stop() {
        members.values().forEach(Node::close);
        members.clear();
    }

    @Test
    void readingToolsShowAndCheckTheStoreAndChangeNoByte() throws Exception {
        init("raft --nodes 1 --set log.history=64MiB --set http.enabled=true");
        write("fill=500", "k=first");
        operator("backup ./b");
        write("k=second");
        long second = lastIndex();
        write("k=third");
        assertThat((Long) operator("status --group notes -o json")
                        .objects()
                        .get(0)
                        .get("storeBytes"))
                .isBetween(500 * 36L, 500 * 100L);
        assertThat(operator("status --group main -o json").out()).doesNotContain("storeBytes");
        eventually("the store has its gauges", () -> gauge("store_bytes") > 500 * 36 && gauge("store_spare_bytes") > 0);
        String old = "inspect state ./c/node-1 --key k --at " + second + CODE;
        eventually(
                "the history has the command",
                () -> run(old + " --base ./b").out().contains("second"));
        stop();
        Map<Path, Hash> before = files("c");

        assertThat(ok("inspect state ./c/node-1 --group notes --key k")).contains("third");
        assertThat(run("inspect state ./c/node-1 --type tenant=" + NoteBook.class.getName())
                        .exits(2)
                        .err())
                .contains("no group or registered type 'tenant'", "notes");
        assertThat(List.of(ok(old), ok(old + " --base ./b"))).allMatch(out -> out.contains("second"));
        assertThat(ok("inspect log ./c/node-1 --replies --grep third" + CODE)).contains("second");
        assertThat(ok("verify ./c/node-1") + ok("verify ./b")).doesNotContain("durableStores", "unknownFiles");
        assertThat(files("c")).isEqualTo(before);

        ok("restore ./b ./again");
        before = files("again");
        assertThat(ok("inspect state ./again/node-1 --group notes --key k")).contains("first");
        ok("inspect log ./again/node-1 --replies" + CODE);
        assertThat(ok("verify ./again/node-1")).doesNotContain("durableStores");
        assertThat(files("again")).isEqualTo(before);
    }

    @Test
    void storesElsewhereAreNamedAndOnlyRead() throws Exception {
        try (RocksDbStores stores = new RocksDbStores(home.resolve("beside"))) {
            versions = List.of(stores.onDisk("another-name", NoteBook::new));
            init("raft --nodes 1");
            writeAndDropTheLog();
            stop();
        }
        Map<Path, Hash> before = files("beside");

        assertThat(ok("verify ./c/node-1")).contains("durableStores", "--stores");
        assertThat(run("recover ./c/node-1 --yes" + CODE).exits(1).err()).contains("--stores");
        assertThat(run("verify ./c/node-1 --stores ./typo").exits(2).err()).contains("there is no directory");
        assertThat(ok("verify ./c/node-1 --stores ./beside")).doesNotContain("durableStores");
        assertThat(ok("inspect state ./c/node-1 --group notes --key k --stores ./beside"))
                .contains(SECRET);
        assertThat(run("recover ./c/node-1 --yes --stores ./beside" + CODE)
                        .exits(0)
                        .err())
                .contains("needs empty stores");

        assertThat(files("beside")).isEqualTo(before);
        versions = List.of(Concordat.onDisk(NoteBook::new));
        assertThat(NoteBook.write(start(1), "k=")).isEqualTo(SECRET);
    }

    @Test
    void aMapIsListedOnceAtEveryIndexOfItsMove() throws Exception {
        versions = List.of(NoteBook::new, Concordat.onDisk(NoteBook::new));
        init("raft --nodes 1 --set log.history=64MiB");
        write("fill=250");
        long filled = lastIndex();
        operator("upgrade");
        eventually("all have moved", () -> operator("status -o json").out().contains("\"unmovedEntries\":0"));
        long moved = lastIndex();
        stop();

        Set<Long> inStore = new TreeSet<>();
        for (long index = filled; index <= moved; index++) {
            String state = "inspect state ./c/node-1 -o json --history --at " + index + CODE;
            assertThat(run(state).exits(0).object()).containsEntry("entries", 250L);
            inStore.add(ok(state + " --entries")
                    .lines()
                    .filter(row -> row.contains("\"store\":true"))
                    .count());
        }
        assertThat(inStore).contains(0L, 100L, 250L);
    }

    @Test
    void verifyRefusesAnAlteredStoreInABackupOrAfterARestore() throws Exception {
        init("raft --nodes 1");
        writeAndDropTheLog();
        operator("backup ./b");
        stop();
        ok("restore ./b ./again");

        byte[] backup = altered(home.resolve("b"));
        Bytes content = Bytes.wrap(backup, 0, backup.length - Hash.LENGTH);
        Files.write(
                home.resolve("b"),
                Bytes.concat(content, Hash.of(content).bytes()).toArray());
        assertThat(run("verify ./b").exits(7).err()).contains("digest");
        run("restore ./b ./never").exits(7);

        Files.deleteIfExists(home.resolve("again/node-1/data/SEAL"));
        for (Path file : holdingTheSecret("again")) {
            Files.write(file, altered(file));
        }
        assertThat(run("verify ./again/node-1").exits(7).err()).contains("restored-*");
    }

    @Test
    void verifyRefusesACheckpointThatIsAlteredOrMissing() throws Exception {
        init("raft --nodes 1");
        writeAndDropTheLog();
        stop();

        List<Path> checkpoints = Volume.list(home.resolve("c/node-1/data/stores/notes/checkpoints"));
        Path newest = checkpoints.get(checkpoints.size() - 1);
        try (RocksDB database = RocksDB.open(newest.toString())) {
            database.put(new byte[1], new byte[1]);
            database.compactRange();
        }
        Files.delete(newest.resolve("SEAL"));
        assertThat(run("verify ./c/node-1").exits(7).err()).contains("stores/notes/checkpoints", "digest");

        for (Path checkpoint : checkpoints.subList(1, checkpoints.size())) {
            DurableFiles.deleteTree(checkpoint);
        }
        assertThat(run("verify ./c/node-1").exits(7).err()).contains("lacks its checkpoint");
    }

    @Test
    void aDamagedTableAtTheLeaderFailsNoBackupAndItsAdviceWorks() throws Exception {
        init("raft --nodes 3");
        write("fill=5000");
        operator("snapshot save --all");
        operator("leader transfer 1");
        for (Path file : Volume.list(home.resolve("c/node-1/data/stores/notes/working"))) {
            if (file.toString().endsWith(".sst")) {
                try (FileChannel table = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    table.write(ByteBuffer.allocate(16), table.size() / 2);
                }
            }
        }

        operator("backup ./b");
        ok("verify ./b");

        operator("leader transfer 2");
        NoteBook.write(members.get(2), "fill=5000");
        assertThat(failure.get(1, TimeUnit.MINUTES))
                .contains(Advice.FETCH_AGAIN)
                .doesNotContain("correct the cause");
        members.remove(1).close();
        assertThat(run("verify ./c/node-1").exits(7).err()).contains("durable store", ".sst");
        Files.move(home.resolve("c/node-1/data"), home.resolve("aside"));
        // Without the others, it cannot finish its recovery.
        stop();
        start(1).close();
        assertThat(run("verify ./c/node-1").exits(7).err())
                .contains("Start the member as it is")
                .doesNotContain("aside");
        start(2);
        start(3);
        eventually("it has fetched the state", start(1)::ready);
        assertThat(NoteBook.write(members.get(1), "n2500=")).hasSize(36);
    }

    @Test
    void oneCommandErasesADeletedValue() throws Exception {
        init("raft --nodes 1");
        erase();
    }

    @Test
    void aPurgeThatWouldMakeTheVolumeLowIsRefusedAndCanBeRepeated() throws Exception {
        try (StoreDirectory store = new StoreDirectory(home)) {
            StorePurge purge = StoreState.of(store).purges();
            assertThatThrownBy(() -> eventually("it ends", () -> purge.reach(1, 1, Long.MAX_VALUE / 2)))
                    .hasMessageContaining("more free space");
            eventually("it succeeds", () -> purge.reach(1, 1, 0));
        }
    }

    /** With the steps of docs/operate/proofs.md. */
    @Test
    void underPbftAValueIsErasedAndAnAuditorRecoversOnlyProvedState() throws Exception {
        init("pbft --nodes 4 --set pbft.checkpoint-interval=16");
        erase();
        write("k=proved");
        operator("snapshot save --all");
        stop();

        Path audit = Files.createDirectory(home.resolve("audit"));
        for (String name : List.of("data", "node.toml", "cluster.toml")) {
            Files.move(home.resolve("c/node-1").resolve(name), audit.resolve(name));
        }
        Map<?, ?> unproved = unprovedInAudit();
        Files.deleteIfExists(audit.resolve("data/SEAL"));
        Files.deleteIfExists(audit.resolve("data/epoch-0"));
        for (String part : List.of("snapshots", "savedStates")) {
            if (unproved.get(part) instanceof Map<?, ?> listed) {
                for (Object item : (List<?>) listed.get("items")) {
                    Files.delete(audit.resolve(item.toString()));
                }
            }
        }
        assertThat(unprovedInAudit().keySet())
                .map(String::valueOf)
                .containsOnly("clientSignatures", "notes", "localFiles");
        ok("recover ./audit --yes" + CODE);
        assertThat(ok("inspect state ./audit --key k" + CODE)).contains("proved");
    }

    private Map<?, ?> unprovedInAudit() {
        return (Map<?, ?>) run("verify ./audit --keys ./c/cluster.toml -o json")
                .exits(0)
                .object()
                .get("unproved");
    }

    private void erase() {
        write("k=" + SECRET);
        operator("snapshot save --all");
        assertThat(holdingTheSecret("c/node-1/data/stores")).isNotEmpty();
        // The session keeps the reply to the deletion, which has the text, until its next command.
        write("k=", "other=kept");
        operator("snapshot save --all");

        assertThat(operator("snapshot save --purge").err()).doesNotContain("checkpoint", "not purged");

        eventually("no file has the value", () -> holdingTheSecret("c").isEmpty());
        assertThat(NoteBook.write(members.get(1), "other=")).isEqualTo("kept");
    }

    private void writeAndDropTheLog() {
        for (String key : List.of("k", "l", "m")) {
            write(key + "=" + SECRET);
            operator("snapshot save --all");
        }
    }

    private List<Path> holdingTheSecret(String directory) {
        try {
            List<Path> found = new ArrayList<>();
            for (Path file : Volume.walk(home.resolve(directory))) {
                if (Files.isRegularFile(file)
                        && Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET)) {
                    found.add(file);
                }
            }
            return found;
        } catch (IOException deletedMeanwhile) {
            return List.of(home);
        }
    }

    private static byte[] altered(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1)
                .replace(SECRET, "x".repeat(SECRET.length()))
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private Map<Path, Hash> files(String directory) throws IOException {
        Map<Path, Hash> all = new TreeMap<>();
        for (Path file : Volume.walk(home.resolve(directory))) {
            all.put(file, Files.isDirectory(file) ? Hash.ZERO : Hash.of(Bytes.wrap(Files.readAllBytes(file))));
        }
        return all;
    }

    private void init(String protocol) throws StartRefused {
        basePort = PortAllocator.freeRun(40);
        ok("init ./c --group notes --protocol " + protocol + " --base-port " + basePort);
        for (int node = 1; Files.exists(home.resolve("c/node-" + node)); node++) {
            start(node);
        }
        eventually("all are ready", () -> members.values().stream().allMatch(Node::ready));
    }

    private Node start(int node) throws StartRefused {
        NodeBuilder builder = Concordat.node(home.resolve("c/node-" + node))
                .set("client.timeout", "60s")
                .onFailure(failure::complete);
        versions.forEach(version -> builder.host("notes", version));
        members.put(node, builder.start());
        return members.get(node);
    }

    private void write(String... commands) {
        Stream.of(commands).forEach(command -> NoteBook.write(members.get(1), command));
    }

    private double gauge(String name) {
        try (InputStream in = URI.create("http://127.0.0.1:" + (basePort + 2) + "/metrics")
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("concordat_" + name + "{group=\"notes\""))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long lastIndex() {
        return (Long) operator("status --group notes -o json").objects().get(0).get("appliedIndex");
    }

    private Ran operator(String line) {
        return run(line + " --cluster ./c --timeout 60s").exits(0);
    }

    private String ok(String line) {
        return run(line).exits(0).out();
    }

    private Ran run(String line) {
        return Ran.concordat(Stream.of(line.split(" "))
                .map(word ->
                        word.startsWith("./") ? home.resolve(word.substring(2)).toString() : word)
                .toArray(String[]::new));
    }
}
