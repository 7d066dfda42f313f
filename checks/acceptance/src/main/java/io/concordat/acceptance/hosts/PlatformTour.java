package io.concordat.acceptance.hosts;

import example.WordCounts;
import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.net.internal.keys.SecretFile;
import io.concordat.node.ClusterRecovery;
import io.concordat.node.ClusterRestore;
import io.concordat.node.Founding;
import io.concordat.node.RocksDbStore;
import io.concordat.node.TestCluster;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ClientBuilder;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.services.counter.CounterClient;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Uses the parts of the library that depend on the platform, in the working directory. Each argument names a step, and
 * {@code ok STEP} is printed if it passes. An emulated JVM may be unable to start another one, so the step {@code kill}
 * reads its victim from a pipe: {@code PlatformTour victim | PlatformTour kill}.
 */
public final class PlatformTour {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final List<String> NAMES = List.of("a", "b", "c", "d");

    /** With a space and a letter outside ASCII, as many home directories have. */
    private static final Path TOP = Path.of("Büro 1").toAbsolutePath();

    private PlatformTour() {}

    public static void main(String[] args) {
        for (String step : args) {
            try {
                run(step, Files.createDirectories(TOP.resolve(step)));
                // Windows refuses this if a file in it is still open.
                DurableFiles.deleteTree(Files.move(TOP.resolve(step), TOP.resolve(step + ".done")));
                System.out.println("ok " + step);
            } catch (Exception | AssertionError e) {
                LoggerFactory.getLogger(PlatformTour.class).error("the step {} has failed", step, e);
            }
        }
    }

    private static void run(String step, Path directory) throws Exception {
        switch (step) {
            case "victim" -> awaitKill(TOP.resolve("kill"));
            case "kill" -> kill(directory);
            case "open-file" -> replaceOpenFile(directory.resolve("file"));
            case "test-raft" -> testCluster(TestCluster.raft(3));
            case "test-pbft" -> testCluster(TestCluster.pbft(4));
            case "form-raft" -> form(directory);
            case "found-pbft" -> found(directory);
            default -> throw new IllegalArgumentException("there is no step " + step);
        }
    }

    private static void awaitKill(Path directory) throws Exception {
        try (RocksDbStore store = new RocksDbStore(directory.resolve("store"));
                Node node = single(directory, store)) {
            for (long count = 1; count <= 3; count++) {
                expect(count, countWord(node));
            }
            // Ends by itself if the reader of the pipe does.
            while (!System.out.checkError()) {
                System.out.println(ProcessHandle.current().pid());
                TimeUnit.SECONDS.sleep(1);
            }
        }
    }

    private static void kill(Path directory) throws Exception {
        // Byte by byte, because Wine cannot tell how much a pipe holds.
        StringBuilder line = new StringBuilder();
        for (int c = System.in.read(); Character.isDigit(c); c = System.in.read()) {
            line.append((char) c);
        }
        long pid = Long.parseLong(line.toString());
        ProcessHandle victim = ProcessHandle.of(pid).orElseThrow();
        try (RocksDbStore store = new RocksDbStore(directory.resolve("other-store"))) {
            single(directory, store).close();
            throw new AssertionError("two processes have used one directory");
        } catch (StartRefused e) {
            if (e.code() != ErrorCode.DIRECTORY_IN_USE
                    || !String.valueOf(e.getMessage()).contains("process " + pid)) {
                throw e;
            }
        } finally {
            victim.destroyForcibly();
        }
        victim.onExit().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        try (RocksDbStore store = new RocksDbStore(directory.resolve("store"));
                Node node = single(directory, store)) {
            expect(4L, countWord(node));
        }
    }

    private static Node single(Path directory, RocksDbStore store) throws StartRefused {
        return member(directory.resolve("node"))
                .raft("a=127.0.0.1:7400")
                .set("snapshot.every-commands", "1")
                .host("words", () -> new WordCounts(store))
                .start();
    }

    private static long countWord(Node node) {
        return node.group("words", WordCounts.CODEC)
                .call(new WordCounts.Word("hello"))
                .join();
    }

    private static void replaceOpenFile(Path file) throws Exception {
        DurableFiles.replace(file, "old");
        FutureTask<Path> replaced = new FutureTask<>(() -> {
            DurableFiles.replace(file, "new");
            return file;
        });
        try (InputStream reader = Files.newInputStream(file)) {
            new Thread(replaced).start();
            TimeUnit.MILLISECONDS.sleep(500);
            expect("old", new String(reader.readAllBytes(), StandardCharsets.UTF_8));
        }
        expect("new", Files.readString(replaced.get()));
    }

    private static void testCluster(TestCluster.Builder builder) throws Exception {
        List<Path> before = temporaryFiles();
        try (TestCluster cluster = builder.services("counter").start()) {
            CounterClient counters = CounterClient.of(cluster.group("main").within(PATIENCE));
            expect(1L, counters.add("hits", 1).join().orThrow());
            int leader = cluster.leader("main");
            cluster.stop(leader);
            expect(2L, counters.add("hits", 1).join().orThrow());
            cluster.start(leader);
            expect(3L, counters.add("hits", 1).join().orThrow());
        }
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("concordat")) {
                thread.join(PATIENCE.toMillis());
                if (thread.isAlive()) {
                    throw new AssertionError("the thread " + thread.getName() + " is left");
                }
            }
        }
        expect(before, temporaryFiles());
    }

    private static List<Path> temporaryFiles() throws IOException {
        try (Stream<Path> files = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
            return files.sorted().toList();
        }
    }

    private static void form(Path directory) throws Exception {
        Path secret = directory.resolve("secret");
        SecretFile.create(secret, UUID.randomUUID() + System.lineSeparator());
        String peers = String.join(",", addresses(3));
        List<NodeBuilder> members = NAMES.stream()
                .limit(3)
                .map(name ->
                        member(directory.resolve(name)).peers(peers).self(name).secret(secret))
                .toList();
        operate(directory, members, ClientBuilder.peers(peers, secret));
    }

    private static void found(Path directory) throws Exception {
        List<Path> homes = NAMES.stream().map(directory::resolve).toList();
        List<String> lines = new ArrayList<>();
        for (String address : addresses(homes.size())) {
            lines.add(Founding.prepare(homes.get(lines.size()), address) + System.lineSeparator());
        }
        Path admin = directory.resolve("admin");
        Founding founding = new Founding("pbft", lines, Founding.prepareAdministrator(admin), Map.of());
        expect(Founding.Result.FOUNDED, founding.found(admin));
        for (Path home : homes) {
            expect(Founding.Result.FOUNDED, founding.found(home));
        }
        operate(
                directory,
                homes.stream().map(PlatformTour::member).toList(),
                ClientBuilder.files(admin.resolve("admin.toml")));
    }

    /** The restart also moves the log to the other store. */
    private static void operate(Path directory, List<NodeBuilder> members, ClientBuilder client) throws Exception {
        long size = members.size();
        Path backup = directory.resolve("backup");
        try (EmbeddedMembers cluster = new EmbeddedMembers(members, "rocksdb")) {
            expect(size, cluster.count());
            try (ConcordatAdmin admin = client.timeout(PATIENCE).connectAsAdmin()) {
                admin.addGroup("temporary", List.of("counter"));
                admin.removeGroups(List.of("temporary"));
                expect(members.size(), saveSnapshots(admin));
                admin.backup(backup);
            }
        }
        try (EmbeddedMembers cluster = new EmbeddedMembers(members, "segments")) {
            expect(2 * size, cluster.count());
            cluster.catchUp();
        }
        Path survivor = directory.resolve("a");
        ClusterRecovery.of(survivor).run();
        expect(2 * size + 1, countAlone(survivor));

        Path restored = directory.resolve("restored");
        ClusterRestore.from(backup).set("protocol", "raft").nodes(1).into(restored);
        expect(size + 1, countAlone(restored.resolve("node-1")));
    }

    /** The call is refused unless it reaches every member at once, and an emulated handshake may take too long. */
    private static int saveSnapshots(ConcordatAdmin admin) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return admin.saveSnapshots().size();
            } catch (ClientException e) {
                if (attempt == 5 || !String.valueOf(e.getMessage()).contains("no snapshot was written")) {
                    throw e;
                }
                TimeUnit.SECONDS.sleep(2);
            }
        }
    }

    private static long countAlone(Path home) throws StartRefused {
        try (EmbeddedMembers alone = new EmbeddedMembers(List.of(member(home)), "rocksdb")) {
            return alone.count();
        }
    }

    private static NodeBuilder member(Path home) {
        return Concordat.node(home).set("client.timeout", PATIENCE.toSeconds() + "s");
    }

    private static List<String> addresses(int members) {
        int base = PortAllocator.freeRun(2 * members);
        return IntStream.range(0, members)
                .mapToObj(i -> NAMES.get(i) + "=127.0.0.1:" + (base + 2 * i))
                .toList();
    }

    private static void expect(Object expected, Object found) {
        if (!expected.equals(found)) {
            throw new AssertionError("expected " + expected + ", but found " + found);
        }
    }
}
