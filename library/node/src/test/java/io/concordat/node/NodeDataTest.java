package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ConfigRefused;
import io.concordat.node.internal.launch.NodeProcesses;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.OfflineVerify;
import io.concordat.storage.OfflineVerify.Verification;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node's data directory from {@code init} on, and what a start makes of one that was changed. */
@Tag("slow")
class NodeDataTest {
    @TempDir
    private Path temporary;

    private Path home;
    private Path data;
    private Path identity;

    @BeforeEach
    void init() throws IOException {
        Path cluster = temporary.resolve("c");
        new ClusterInit(cluster, "raft", 1, List.of("127.0.0.1"), PortAllocator.freeRun(10), Map.of(), false).write();
        home = cluster.resolve("node-1");
        data = home.resolve("data");
        identity = data.resolve("IDENTITY");
    }

    private RunningNode start() throws StartRefused {
        return RunningNode.start(home, reason -> {
            throw new AssertionError(reason);
        });
    }

    private Verification verified() throws IOException {
        return OfflineVerify.verify(data, Limits.DEFAULTS);
    }

    /** The log holds every client's commands, and {@code node.log} may name them. */
    @Test
    void X6_otherUsersCannotReadANodesDirectory() throws Exception {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(home)))
                .isEqualTo("rwx------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
                .isEqualTo("rwx------");
    }

    /** Otherwise ordinary writes end all nodes at once, because all hold the same state. */
    @Test
    void X2_aNodeWhoseLimitsDoNotFitItsHeapDoesNotStart() throws Exception {
        Files.writeString(home.resolve("node.toml"), "node = 1\n\"jvm.heap\" = \"64MiB\"\n");
        assertThatThrownBy(this::start)
                .isInstanceOf(ConfigRefused.class)
                .hasMessageContaining("jvm.heap = 64MiB")
                .hasMessageContaining("limits.state-bytes = 256MiB");
    }

    @Test
    void D10_theEndOfAVeryLongLogIsReadAlone() throws Exception {
        NodeProcesses processes = new NodeProcesses(temporary.resolve("c"));
        try (RandomAccessFile log = new RandomAccessFile(processes.log(1).toFile(), "rw")) {
            log.setLength(3L << 30); // a sparse file: 3 GiB that take no room
            log.seek(log.length());
            log.writeBytes("\nthe last line\n");
        }
        assertThat(processes.lastLines(1)).endsWith("\nthe last line");
    }

    /** An empty directory is a lost one: the node must not vote as if it had promised nothing. */
    @Test
    void F19_aReplacedDiskIsEmptyAndNotNew() throws Exception {
        start().close();
        NodeProcesses processes = new NodeProcesses(temporary.resolve("c"));
        processes.replaceDisk(1);
        assertThat(data).isEmptyDirectory();
        try (DataDirectory opened = DataDirectory.open(data, processes.cluster().id(), 1)) {
            assertThat(opened.fresh()).isFalse();
        }
    }

    @Test
    void theOnlyNodeRefusesAnEmptyVolumeUntilItHasItsIdentity() throws Exception {
        Path first = Files.move(identity, temporary.resolve("IDENTITY"));
        Files.createDirectory(data.resolve("lost+found"));
        assertThatThrownBy(this::start)
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll("no other node", "data/IDENTITY");

        Files.copy(first, identity);
        try (RunningNode running = start()) {
            assertThat(running.status("main").role()).isNotEqualTo("recovery");
        }
    }

    /** {@code init} wrote the file; an operator copies it to the host again while the node runs. */
    @Test
    @Timeout(60)
    void D1_aFirstIdentityThatIsCopiedAgainDeletesNoLog() throws Exception {
        Path first = Files.copy(identity, temporary.resolve("IDENTITY"));
        try (RunningNode running = start()) {
            // Its first entry is in the log when it leads.
            Eventually.eventually("it leads", () -> running.status("main").leader() != 0);
        }
        try (RunningNode running = start()) {
            assertThat(running.entry().node()).isEqualTo(1);
            Files.copy(first, identity, StandardCopyOption.REPLACE_EXISTING);
        }
        assertThat(data.resolve("SEAL"))
                .as("a seal would vouch for the copied file")
                .doesNotExist();

        assertThatThrownBy(this::start)
                .isInstanceOfSatisfying(
                        StartRefused.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_FAILED))
                .hasMessageContaining("IDENTITY");
        assertThat(data.resolve("SEAL"))
                .as("nothing vouches for a start that was refused")
                .doesNotExist();

        Files.delete(identity);
        start().close();
        assertThat(verified().ok()).isTrue();
        assertThat(verified().groups().get(0).tail().index()).isGreaterThan(1);
    }
}
