package io.concordat.cli.cluster;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.cli.NoteBook;
import io.concordat.cli.Ran;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A purge ends with the value erased, or with a warning. */
@Tag("slow")
class GroupPurgeTest {
    private static final String SECRET = "Zq8xW3vK7pL2mN9r";

    @TempDir
    Path home;

    private Node node;
    private boolean onDisk;
    private int moment;
    private String logStore = "rocksdb";

    private void deleteAValueThatASnapshotHolds(boolean inStore) throws IOException {
        onDisk = inStore;
        new ClusterInit(
                        home,
                        "raft",
                        1,
                        List.of("127.0.0.1"),
                        PortAllocator.freeRun(10),
                        Map.of("groups", "notes"),
                        false)
                .write();
        start();
        NoteBook.write(node, "fill=2000");
        NoteBook.write(node, "n1000=" + SECRET);
        snapshot();
        NoteBook.write(node, "n1000=");
        assertThat(stateMayHaveTheSecret()).isTrue();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** The snapshots of a heap are patches of older ones. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restartsBeforeAndBetweenTheSnapshotsAreRepaired(boolean inStore) throws IOException {
        deleteAValueThatASnapshotHolds(inStore);
        assertThat(purge(at -> at == 0 || at == 3)).isEmpty();

        restart();
        eventually("the value is erased", () -> !stateMayHaveTheSecret());
    }

    @Test
    void aMemberThatRestartsInEveryRoundIsReported() throws IOException {
        deleteAValueThatASnapshotHolds(true);
        assertThat(purge(at -> at % 2 == 0)).singleElement().asString().contains("node 1 was not purged", "restarted");

        assertThat(operator("snapshot save --purge").err()).doesNotContain("WARNING");
        eventually("the value is erased", () -> !stateMayHaveTheSecret());
    }

    @Test
    void theCheckpointsOfAnotherLogAreReportedUntilTheyAreGivenUp() throws IOException {
        deleteAValueThatASnapshotHolds(true);
        node.close();
        Path newest = Volume.list(home.resolve("node-1/data/stores/notes/checkpoints"))
                .get(1);
        Path kept = Files.createDirectory(
                newest.resolveSibling(newest.getFileName().toString().replace("-0000000000", "-0000000001")));
        for (Path file : Volume.list(newest)) {
            Files.copy(file, kept.resolve(file.getFileName()));
        }
        launch();
        DiscardTest.awaitStoredLoss(home.resolve("node-1/data"));
        node.close();
        Ran.json("node", home.resolve("node-1").toString(), "--accept-moved").exits(0);
        start();

        assertThat(operator("snapshot save --purge").err()).contains("node 1 keeps an older checkpoint", "another log");
        assertThat(stateMayHaveTheSecret()).isTrue();

        node.close();
        Ran.json("discard", "other-log", home.resolve("node-1").toString(), "--yes")
                .exits(0);
        start();
        assertThat(operator("snapshot save --purge").err()).doesNotContain("WARNING");
        eventually("the value is erased", () -> !stateMayHaveTheSecret());
    }

    @Test
    void noFileOfALogInSegmentsKeepsTheValue() throws IOException {
        logStore = "segments";
        deleteAValueThatASnapshotHolds(false);
        // The session's last reply is the deleted text.
        NoteBook.write(node, "other=kept");

        assertThat(operator("snapshot save --purge").err()).doesNotContain("WARNING");

        assertThat(mayHaveTheSecret("node-1/data")).isFalse();
    }

    /** Returns the warnings. Each round has two moments, one before each snapshot. */
    private List<String> purge(IntPredicate restartsAt) {
        List<String> warnings = new ArrayList<>();
        PurgeWait wait = new PurgeWait(Duration.ofMinutes(1), System::nanoTime, LockSupport::parkNanos, line -> {});
        long index = (Long) operator("status").object().get("appliedIndex");
        try (ClusterConnection admin = ClusterConnection.open(
                home,
                ClusterFile.read(home.resolve(ClusterFile.NAME)),
                ClientFile.read(home.resolve(ClientFile.ADMIN)),
                "notes")) {
            new GroupPurge(admin.client(), index, wait, warnings::add).run(() -> {
                for (int step = 0; step < 2; step++) {
                    if (restartsAt.test(moment++)) {
                        restart();
                        eventually("the client is back", () -> ClusterStatus.withoutHashes(
                                        admin.client(), List.of(1), Duration.ofMinutes(1))
                                .reachableNodes()
                                .findAny()
                                .isPresent());
                    }
                    snapshot();
                }
                return moment;
            });
        }
        return warnings;
    }

    private void snapshot() {
        NoteBook.write(node, "other=kept");
        operator("snapshot save --all");
    }

    private void restart() {
        node.close();
        start();
    }

    private void start() {
        launch();
        eventually("it is ready", node::ready);
    }

    private void launch() {
        try {
            node = Concordat.node(home.resolve("node-1"))
                    .set("client.timeout", "60s")
                    .set("log.store", logStore)
                    .host("notes", onDisk ? Concordat.onDisk(NoteBook::new) : NoteBook::new)
                    .start();
        } catch (StartRefused e) {
            throw new AssertionError(e);
        }
    }

    private Ran operator(String command) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(List.of("--group", "notes", "--timeout", "60s", "--cluster", home.toString()));
        return Ran.json(words.toArray(String[]::new)).exits(0);
    }

    private boolean stateMayHaveTheSecret() {
        return mayHaveTheSecret(onDisk ? "node-1/data/stores" : "node-1/data/snapshots");
    }

    private boolean mayHaveTheSecret(String folder) {
        try {
            for (Path file : Volume.walk(home.resolve(folder))) {
                if (Files.isRegularFile(file)
                        && Files.readString(file, StandardCharsets.ISO_8859_1).contains(SECRET)) {
                    return true;
                }
            }
            return false;
        } catch (IOException deletedMeanwhile) {
            return true;
        }
    }
}
