package io.concordat.stored;

import static io.concordat.cli.Eventually.eventually;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.cli.JsonText;
import io.concordat.cli.Ran;
import io.concordat.config.Limits;
import io.concordat.error.StartRefused;
import io.concordat.files.ClusterFile;
import io.concordat.node.ClusterRestore;
import io.concordat.node.RocksDbStore;
import io.concordat.node.RocksDbStores;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.services.internal.catalog.ServiceCatalog;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** A copy of a directory that a release has written, and the nodes of this build that run on it. */
final class Sample implements AutoCloseable {
    static final Path STORED = Path.of("samples");

    /** How many counters, notes and orders each sample holds. */
    static final int VALUES = 45;

    /** As in the directories of {@code init}; the etcd endpoint has the fourth port of a node. */
    private static final int PORTS_PER_NODE = 10;

    private final String name;
    private final Path directory;
    private final int firstPort = PortAllocator.freeRun(4 * PORTS_PER_NODE);
    private final List<Node> running = new ArrayList<>();
    private final List<Closeable> stores = new ArrayList<>();
    final AtomicInteger executedCopies = new AtomicInteger();
    private boolean fixed;
    private boolean storesMoved;

    /** Unpacks {@code RELEASE/NAME}. Only the ports are changed. */
    Sample(String name, Path directory) throws IOException {
        this.name = name;
        this.directory = directory;
        unpack();
    }

    /** A directory that this build has restored from the backup {@code RELEASE/NAME}, with one member. */
    Sample(String name, Path directory, Path backup) throws IOException {
        this.name = name;
        this.directory = directory;
        ClusterRestore.from(backup)
                .keepAllKeys()
                .nodes(1)
                .set("protocol", "raft")
                .basePort(firstPort)
                .into(directory);
    }

    private void unpack() throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(STORED.resolve(name + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
                if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
                }
                if (file.endsWith(ClusterFile.NAME)) {
                    Files.writeString(file, withFreePorts(Files.readString(file)));
                }
            }
        }
    }

    private String withFreePorts(String clusterToml) {
        AtomicInteger node = new AtomicInteger();
        return Pattern.compile("peer-port = \\d+\nclient-port = \\d+")
                .matcher(clusterToml)
                .replaceAll(found -> {
                    int port = peerPort(node.incrementAndGet());
                    return "peer-port = " + port + "\nclient-port = " + (port + 1);
                });
    }

    int peerPort(int node) {
        return firstPort + PORTS_PER_NODE * (node - 1);
    }

    /** That release had no limiter, no typed machines, and no groups of users in clusters. */
    boolean isFormatOne() {
        return release(name) == 1;
    }

    /** For {@code 0.10/NAME}, it is 10. */
    static int release(String name) {
        return Integer.parseInt(name.substring("0.".length(), name.indexOf('/')));
    }

    /** Durable stores and the service etcd came with release 0.3. */
    private boolean hasDiary() {
        return release(name) >= 3;
    }

    private boolean hasVisitors() {
        return release(name) >= 7 && release(name) <= 9;
    }

    private boolean hasMovedGroup() {
        return release(name) == 11 || release(name) == 12;
    }

    boolean hasParties() {
        return release(name) == 13 || release(name) == 15;
    }

    boolean hasEtcdUsers() {
        return release(name) >= 4 && release(name) <= 6;
    }

    boolean hasTypes() {
        return hasEtcdUsers() && !name.startsWith("0.4");
    }

    List<Path> homes() {
        return IntStream.rangeClosed(1, 4)
                .mapToObj(node -> directory.resolve("node-" + node))
                .filter(Files::isDirectory)
                .toList();
    }

    void startCluster() throws StartRefused, IOException {
        for (Path home : homes()) {
            start(home);
        }
    }

    /** Unpacking has made copies. From format 2 on, a node takes the copy of a crashed directory for a state loss. */
    void acceptCopies() throws StartRefused, IOException {
        if (name.endsWith("killed") && !isFormatOne()) {
            for (Path home : homes()) {
                RunningNode.acceptMoved(home);
            }
        }
    }

    Node start(Path home) throws StartRefused, IOException {
        if (Files.notExists(home.resolve("client.toml"))) {
            // Nodes of format 1 were never embedded, so they got no client key.
            Files.copy(directory.resolve("client.toml"), home.resolve("client.toml"));
        }
        NodeBuilder builder = Concordat.node(home);
        Path secret = directory.resolve("secret");
        if (Files.exists(secret)) {
            builder.peers("a=127.0.0.1:" + peerPort(1) + ",b=127.0.0.1:" + peerPort(2) + ",c=127.0.0.1:" + peerPort(3))
                    .self(List.of("a", "b", "c").get(homes().indexOf(home)))
                    .secret(secret);
        }
        return start(withStores(hasTypes() ? SampleTenants.hostTypes(builder, home) : builder, home));
    }

    private NodeBuilder withStores(NodeBuilder builder, Path home) throws IOException {
        if (!hasDiary()) {
            return builder;
        }
        if (release(name) == 14) {
            return builder.host("lots", Lots::new).host("stored-lots", Concordat.onDisk(Lots::new));
        }
        if (release(name) == 15) {
            hostParties(builder, home);
            for (String version : List.of("1", "2")) {
                builder.host("depot", () -> new Depot(version))
                        .host("stored-depot", Concordat.onDisk(() -> new Depot(version)));
            }
            return builder;
        }
        if (hasVisitors()) {
            RocksDbStore visitors = new RocksDbStore(home.resolveSibling(home.getFileName() + "-visitors"));
            stores.add(visitors);
            builder.host("visitors", () -> new Visitors(visitors, fixed));
        }
        if (hasParties()) {
            hostParties(builder, home);
        } else if (release(name) >= 10) {
            RocksDbStore parcels = new RocksDbStore(home.resolveSibling(home.getFileName() + "-parcels"));
            stores.add(parcels);
            builder.host("parcels", () -> new Parcels(null)).host("stored-parcels", () -> new Parcels(parcels));
        }
        if (hasMovedGroup()) {
            hostOnDisk(builder, home);
        }
        TextStore store = new TextStore(home.resolveSibling(home.getFileName() + "-store"));
        return builder.host("diary", () -> new Diary(store));
    }

    private void hostParties(NodeBuilder builder, Path home) {
        builder.host("parcels", () -> new Parcels(null))
                .host("stored-parcels", Concordat.onDisk(() -> new Parcels(null)))
                .host("parties", Parties::new)
                .host("stored-parties", Concordat.onDisk(Parties::new));
        if (Files.exists(home.resolve("data/stores/copies"))) {
            builder.host("copies", Concordat.onDisk(() -> new Copies(executedCopies)));
        }
    }

    private void hostOnDisk(NodeBuilder builder, Path home) {
        RocksDbStores beside = new RocksDbStores(storesBeside(home));
        stores.add(beside);
        Function<String, Supplier<StateMachine>> onDisk = group -> storesMoved || release(name) >= 12
                ? Concordat.onDisk(() -> new Parcels(null))
                : beside.onDisk(group, () -> new Parcels(null));
        builder.host("moved", () -> new Parcels(null)).host("moved", onDisk.apply("moved"));
        if (home.endsWith("alone")) {
            builder.host("north", onDisk.apply("north"));
            if (release(name) >= 12) {
                builder.host("copies", Concordat.onDisk(() -> new Copies(executedCopies)));
            }
        } else {
            builder.hostType("depot", group -> onDisk.apply(group).get());
        }
    }

    private static Path storesBeside(Path home) {
        return home.resolveSibling(home.getFileName() + "-stores");
    }

    /** Changes a group of one over to {@link Concordat#onDisk}. */
    void moveStoresIntoNode() throws IOException {
        Path home = directory.resolve("alone");
        Files.move(storesBeside(home), home.resolve("data/stores"));
        storesMoved = true;
    }

    /** The groups that run {@link Parcels}. */
    List<String> parcelGroups() {
        return hasMovedGroup()
                ? List.of("parcels", "stored-parcels", "moved", "north")
                : List.of("parcels", "stored-parcels");
    }

    /** Whether the next starts run {@link Visitors} with its fix. */
    void useFix(boolean used) {
        fixed = used;
    }

    private Node start(NodeBuilder builder) throws StartRefused {
        Node node = (isFormatOne() ? builder : builder.host("orders", Orders::new))
                .set("client.timeout", "60s")
                .start();
        running.add(node);
        return node;
    }

    Node startAlone() throws StartRefused, IOException {
        return startAlone(UnaryOperator.identity());
    }

    Node startAlone(UnaryOperator<NodeBuilder> options) throws StartRefused, IOException {
        Path home = hasDiary() ? directory.resolve("alone") : directory;
        NodeBuilder builder = withOwnGroups(Concordat.node(home).raft("a=127.0.0.1:7400"));
        return start(options.apply(withStores(builder, home)));
    }

    /** With the groups of a group of one. */
    Node startWithOwnGroups(NodeBuilder builder) throws StartRefused {
        return start(withOwnGroups(builder));
    }

    private static NodeBuilder withOwnGroups(NodeBuilder builder) {
        return builder.host("notes", Notes::new)
                .host("main", () -> ServiceCatalog.onClassPath().mount(List.of("counter", "lock"), Limits.DEFAULTS));
    }

    List<Node> nodes() {
        return List.copyOf(running);
    }

    Node firstNode() {
        return running.get(0);
    }

    Ran run(String command) {
        return runAs("", command);
    }

    /** With the key in the sample's folder {@code client}. */
    Ran runAs(String client, String command) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(List.of(
                "--timeout", "60s", "--cluster", directory.resolve(client).toString()));
        return Ran.json(words.toArray(String[]::new));
    }

    /** What the release printed when it granted the lock. */
    Map<String, Object> grant(String lock) throws IOException {
        return JsonText.object(
                Files.readString(directory.resolve(lock + ".json")).strip());
    }

    void awaitEqualStates(String group) {
        eventually("equal states of " + group, () -> {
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

    void assertVerified() {
        homes().forEach(home -> Ran.json("verify", home.toString()).exits(0));
    }

    /** Stops all nodes at once; they can be started again. */
    void stop() throws IOException {
        running.stream()
                .map(node -> CompletableFuture.runAsync(node::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        running.clear();
        for (Closeable store : stores) {
            store.close();
        }
        stores.clear();
    }

    @Override
    public void close() throws IOException {
        stop();
    }
}
