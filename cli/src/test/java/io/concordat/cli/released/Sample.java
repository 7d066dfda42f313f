package io.concordat.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.cli.JsonText;
import io.concordat.cli.Ran;
import io.concordat.config.Limits;
import io.concordat.error.StartRefused;
import io.concordat.files.ClusterFile;
import io.concordat.node.PortAllocator;
import io.concordat.services.ServiceCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** A copy of a directory that a release has written, and the nodes of this build that run on it. */
final class Sample implements AutoCloseable {
    static final Path STORED = Path.of("src/test/resources/released");

    /** How many counters, notes and orders each sample holds. */
    static final int VALUES = 45;

    private final String name;
    private final Path directory;
    private final List<Node> running = new ArrayList<>();

    /** Unpacks {@code RELEASE/NAME}. Only the ports are changed. */
    Sample(String name, Path directory) throws IOException {
        this.name = name;
        this.directory = directory;
        int firstPort = PortAllocator.freeRun(8);
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(STORED.resolve(name + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
                if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
                }
                if (file.endsWith(ClusterFile.NAME)) {
                    AtomicInteger port = new AtomicInteger(firstPort);
                    Files.writeString(
                            file,
                            Pattern.compile("-port = \\d+")
                                    .matcher(Files.readString(file))
                                    .replaceAll(found -> "-port = " + port.getAndIncrement()));
                }
            }
        }
    }

    /** That release had no limiter, no typed machines, and no groups of users in clusters. */
    boolean isFormatOne() {
        return name.startsWith("ada2ab9");
    }

    List<Path> homes() {
        return IntStream.rangeClosed(1, name.contains("pbft") ? 4 : 3)
                .mapToObj(node -> directory.resolve("node-" + node))
                .toList();
    }

    void startCluster() throws StartRefused, IOException {
        for (Path home : homes()) {
            start(home);
        }
    }

    Node start(Path home) throws StartRefused, IOException {
        if (Files.notExists(home.resolve("client.toml"))) {
            // Nodes of format 1 were never embedded, so they got no client key.
            Files.copy(directory.resolve("client.toml"), home.resolve("client.toml"));
        }
        return start(Concordat.node(home));
    }

    private Node start(NodeBuilder builder) throws StartRefused {
        Node node = (isFormatOne() ? builder : builder.host("orders", Orders::new))
                .set("client.timeout", "60s")
                .start();
        running.add(node);
        return node;
    }

    Node startAlone() throws StartRefused {
        return startWithOwnGroups(Concordat.node(directory).raft("a=127.0.0.1:7400"));
    }

    /** With the groups of a group of one. */
    Node startWithOwnGroups(NodeBuilder builder) throws StartRefused {
        return start(builder.host("notes", Notes::new)
                .host("main", () -> ServiceCatalog.onClassPath().mount(List.of("counter", "lock"), Limits.DEFAULTS)));
    }

    Node firstNode() {
        return running.get(0);
    }

    Ran run(String command) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(List.of("--timeout", "60s", "--cluster", directory.toString()));
        return Ran.json(words.toArray(String[]::new));
    }

    /** What the release printed when it granted the lock. */
    Map<String, Object> grant(String lock) throws IOException {
        return JsonText.object(
                Files.readString(directory.resolve(lock + ".json")).strip());
    }

    void awaitEqualStates(String group) {
        await("equal states of " + group, () -> {
            List<Map<String, Object>> rows = run("status --group " + group).objects();
            return rows.size() == homes().size()
                    && rows.stream().noneMatch(row -> row.containsKey("recovery"))
                    && String.valueOf(rows.get(0).get("stateHash")).matches("[0-9a-f]+")
                    && rows.stream()
                                    .map(row -> row.get("appliedIndex") + " " + row.get("stateHash"))
                                    .distinct()
                                    .count()
                            == 1;
        });
    }

    static void await(String what, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(Duration.ofNanos(System.nanoTime() - start)).as(what).isLessThan(Duration.ofSeconds(60));
            LockSupport.parkNanos(100_000_000);
        }
    }

    void assertVerified() {
        homes().forEach(home -> Ran.json("verify", home.toString()).exits(0));
    }

    /** Stops all nodes at once; they can be started again. */
    void stop() {
        running.stream()
                .map(node -> CompletableFuture.runAsync(node::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        running.clear();
    }

    @Override
    public void close() {
        stop();
    }
}
