package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static io.concordat.node.Numbers.add;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Condition;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members run on older copies of {@code data/}, beside their real stores. Then the manual's steps undo that. */
@Tag("slow")
class OlderLogTest {
    private static final String GROUP = "numbers";

    @TempDir
    Path home;

    private PortCluster cluster;
    private List<Integer> members;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void copiesServeNothingAndTheRealLogsContinueAtOnce(String protocol) throws Exception {
        found(protocol, protocol.equals("raft") ? List.of(1, 2, 3) : List.of(1, 2, 3, 4));
        write();
        stopAndCopy();
        start();
        long acknowledged = write();
        swap("real", "copy");

        startUnconfirmed();
        startUnconfirmed();

        swap("copy", "real");
        start();
        assertThat(conditions()).isEmpty();
        assertThat(write()).isEqualTo(acknowledged + 1);
    }

    /** Under PBFT, a member that waits for its confirmation still executes what the others prove to be decided. */
    @Test
    void aCopyThatCatchesUpWithOtherCopiesLeavesNoTraceInItsStore() throws Exception {
        found("pbft", List.of(1, 2, 3, 4));
        write();
        cluster.stop(4);
        write();
        long copied = cluster.running.get(1).group(GROUP).position();
        stopAndCopy();
        start();
        long acknowledged = write();
        swap("real", "copy");

        cluster.startAll();
        eventually(
                "it has caught up", () -> cluster.running.get(4).status(GROUP).appliedIndex() >= copied);

        swap("copy", "real");
        start();
        assertThat(conditions()).isEmpty();
        assertThat(write()).isEqualTo(acknowledged + 1);
    }

    @Test
    void theOthersConfirmTheLogOfOneMember() throws Exception {
        found("raft", List.of(1, 2, 3));
        stopAndCopy();
        start();
        long acknowledged = write();
        members = List.of(1);
        swap("real", "copy");

        start();
        assertThat(conditions()).containsExactly(Condition.OTHER_LOG);
        assertThat(write()).isEqualTo(acknowledged + 1);
        assertThat(readStale(cluster.running.get(1))).isInstanceOf(Outcome.Reply.class);
    }

    @Test
    void theRealLogsContinueAfterCopiesHaveRunTwiceAndChangedTheCluster() throws Exception {
        found("raft", List.of(1, 2, 3));
        addKey("before");
        stopAndCopy();
        start();
        writeSnapshots();
        long acknowledged = write();
        swap("real", "copy");
        startUnconfirmed();
        acceptLogs();

        for (int run = 0; run < 2; run++) {
            start();
            assertThat(conditions()).containsExactly(Condition.OTHER_LOG, Condition.OTHER_LOG, Condition.OTHER_LOG);
            writeSnapshots();
            addKey("astray-" + run);
            stopAll();
        }

        // An operator may first try it with the epochs that the copies have left.
        swap("copy", "real");
        cluster.startAll();
        eventually("they name the cure", () -> cluster.running.values().stream()
                .allMatch(node -> node.conditions().toString().contains("a-missing-or-older-log")));
        stopAll();

        Files.delete(cluster.directory.resolve("epochs"));
        for (int node : members) {
            Files.delete(cluster.home(node).resolve("epochs"));
        }
        startUnconfirmed();
        giveUpTheOtherLog(acknowledged);
        addKey("after");
    }

    @Test
    void aCopyNoticesARunThatHasLeftNoCheckpoint() throws Exception {
        found("raft", List.of(1));
        writeSnapshots();
        stopAndCopy();
        start();
        long acknowledged = write();
        stopAll();
        asIfKilled();
        swap("real", "copy");

        startUnconfirmed();
        swap("copy", "real");

        start();
        assertThat(write()).isEqualTo(acknowledged + 1);
    }

    private void startUnconfirmed() throws Exception {
        cluster.startAll();
        for (Node node : cluster.running.values()) {
            assertThat(readStale(node).toString()).contains("NOT_READY", "a-missing-or-older-log");
            eventually("all groups wait", () -> node.conditions().stream()
                    .filter(condition -> condition.code().equals(Condition.RECOVERY))
                    .map(Condition::group)
                    .toList()
                    .containsAll(List.of("main", GROUP)));
        }
        assertThat(conditions()).hasSameSizeAs(members).containsOnly(Condition.OTHER_LOG);
        eventually("the loss is stored", () -> members.stream().noneMatch(this::listsUnconfirmedLog));
        stopAll();
    }

    private boolean listsUnconfirmedLog(int node) {
        try {
            return Files.readString(data(node).resolve("snapshots/1/other-log"), StandardCharsets.ISO_8859_1)
                    .contains("unconfirmed");
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static Outcome readStale(Node node) {
        return node.group(GROUP).queryStale(Bytes.EMPTY, 0).join();
    }

    /** The members then run with the warning, as those of release 0.15 did. */
    private void acceptLogs() throws Exception {
        for (int node : members) {
            RunningNode.acceptMoved(cluster.home(node));
        }
    }

    /** Removes what only an orderly stop writes. */
    private void asIfKilled() throws IOException {
        Files.delete(data(1).resolve("SEAL"));
        for (Path file : Volume.list(data(1).resolve("snapshots/1"))) {
            if (file.getFileName().toString().startsWith("saved-")) {
                Files.delete(file);
            }
        }
        List<Path> checkpoints = checkpoints(1);
        Files.move(checkpoints.get(checkpoints.size() - 1), home.resolve("saved"));
    }

    private void giveUpTheOtherLog(long acknowledged) throws Exception {
        acceptLogs();
        for (int node : members) {
            Files.delete(data(node).resolve("snapshots/1/other-log"));
        }
        start();
        assertThat(conditions()).isEmpty();
        assertThat(write()).isEqualTo(acknowledged + 1);
        writeSnapshots();
        for (int node : members) {
            eventually(
                    "only those of two snapshots and the empty one remain",
                    () -> checkpoints(node).size() <= 3);
        }
    }

    private void found(String protocol, List<Integer> nodes) throws Exception {
        members = nodes;
        for (int node : nodes) {
            Path data = Files.createDirectories(home.resolve("c/node-" + node + "/data"));
            Files.createSymbolicLink(data.resolve("stores"), Files.createDirectory(home.resolve("stores-" + node)));
        }
        cluster = new PortCluster(home.resolve("c"), protocol, nodes.size(), Map.of("groups", GROUP));
        cluster.program = node -> node.host(GROUP, Concordat.onDisk(Numbers::new));
        start();
    }

    private void start() throws Exception {
        cluster.startAll();
        awaitReady();
    }

    private void awaitReady() {
        cluster.running.values().forEach(node -> eventually("it is ready", node::ready));
    }

    private void stopAll() {
        List<CompletableFuture<Void>> stops = cluster.running.values().stream()
                .map(node -> CompletableFuture.runAsync(node::close, task -> new Thread(task).start()))
                .toList();
        stops.forEach(CompletableFuture::join);
        cluster.running.clear();
    }

    private long write() {
        long count = add(cluster.running.get(1).group(GROUP));
        long index = cluster.running.get(1).group(GROUP).position();
        for (Node node : cluster.running.values()) {
            eventually("it has caught up", () -> node.status(GROUP).appliedIndex() >= index);
        }
        return count;
    }

    /** Afterwards, the earlier checkpoints are of no use to this log. */
    private void writeSnapshots() {
        try (ConcordatAdmin admin = admin()) {
            for (int i = 0; i < 3; i++) {
                write();
                admin.saveSnapshots();
            }
        }
    }

    private void addKey(String name) {
        try (ConcordatAdmin admin = admin()) {
            admin.addClient(name, List.of());
            cluster.awaitEpoch(admin.configuration().epoch());
        }
        awaitReady();
        write();
    }

    private ConcordatAdmin admin() {
        return ConcordatAdmin.connect(
                cluster.directory.resolve("admin.toml"),
                cluster.directory.resolve("cluster.toml"),
                Duration.ofMinutes(1));
    }

    private List<String> conditions() {
        return cluster.running.values().stream()
                .flatMap(node -> node.conditions().stream())
                .filter(Condition::isWarning)
                .map(Condition::code)
                .toList();
    }

    private Path data(int node) {
        return cluster.home(node).resolve("data");
    }

    private List<Path> checkpoints(int node) {
        try {
            return Volume.list(data(node).resolve("stores/" + GROUP + "/checkpoints"));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void stopAndCopy() throws IOException {
        stopAll();
        for (int node : members) {
            try (Stream<Path> files = Files.walk(data(node))) {
                for (Path file : files.toList()) {
                    Path copy = home.resolve("copy-" + node).resolve(data(node).relativize(file));
                    Files.copy(file, copy, LinkOption.NOFOLLOW_LINKS);
                }
            }
        }
    }

    private void swap(String out, String in) throws IOException {
        stopAll();
        for (int node : members) {
            Files.move(data(node), home.resolve(out + "-" + node));
            Files.move(home.resolve(in + "-" + node), data(node));
        }
    }
}
