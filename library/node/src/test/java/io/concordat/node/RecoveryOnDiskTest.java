package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.node.internal.directory.HomeSwap;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recovery of a machine on disk, and its undoing, wherever {@code data/stores} is. */
@Tag("slow")
class RecoveryOnDiskTest {
    /** Other listings skip the names that begin with a dot. */
    private static final String GROUP = ".tenant";

    @TempDir
    Path home;

    private Path node;
    private Path stores;
    private Path kept;
    private final List<String> warnings = new ArrayList<>();

    /** Appends each command to one value, and replies with all of it. */
    private static final class Appender implements StateMachine {
        private KeyedState state;

        @Override
        public void open(KeyedState own) {
            state = own;
        }

        @Override
        public Bytes apply(Command command) {
            Bytes key = Bytes.utf8("text");
            state.put(key, Bytes.concat(Objects.requireNonNullElse(state.get(key), Bytes.EMPTY), command.bytes()));
            return state.get(key);
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    @BeforeEach
    void init() throws IOException {
        ClusterFile cluster = new ClusterInit(
                        home.resolve("c"), "raft", 1, List.of("127.0.0.1"), PortAllocator.freeRun(10), Map.of(), false)
                .write();
        node = home.resolve("c/node-1");
        stores = node.resolve("data/stores");
        kept = node.resolve("before-recovery-" + cluster.id().toHex().substring(0, 8));
    }

    @Test
    void theOldStoresMoveWithTheOldFiles() throws Exception {
        fill();
        recoverDyingAtEachStep();

        assertThat(kept.resolve("data/stores").resolve(GROUP)).isDirectory();
        assertThat(append(undone(), "u")).isEqualTo("abcu");
    }

    @Test
    void aRelativeLinkToOneStoreStillLeadsThereFromTheOldFiles() throws Exception {
        Files.createDirectory(home.resolve("volume"));
        Files.createSymbolicLink(Files.createDirectory(stores).resolve(GROUP), Path.of("../../../../volume"));
        fill();
        recoverDyingAtEachStep();
        assertThat(warnings).anyMatch(each -> each.startsWith(stores.resolve(GROUP) + " was a link to "));
        assertThat(append(undone(), "u")).isEqualTo("abcu");
    }

    @Test
    void storesBehindALinkStayUntouchedAndTheNewOnesShareTheirVolume() throws Exception {
        Path volume = Files.createDirectory(home.resolve("volume")).toRealPath();
        Files.createSymbolicLink(stores, Path.of("../../../volume"));
        fill();
        List<Path> before = Volume.walk(volume.resolve(GROUP));
        recoverDyingAtEachStep();

        assertThat(warnings).anyMatch(each -> each.startsWith("The old stores stay in " + volume));
        assertThat(Volume.walk(volume.resolve(GROUP))).isEqualTo(before);
        recovery().run();
        assertThat(stores.toRealPath()).hasParent(volume);
        assertThat(append(undone(), "u")).isEqualTo("abcu");
    }

    @Test
    @Tag("root")
    void mountedStoresStayOnTheirVolume() throws Exception {
        Files.createDirectory(stores);
        assumeTrue(
                ClusterRecoveryTest.succeeds("mount", "-t", "tmpfs", "-o", "size=900m", "tmpfs", stores),
                "needs root, to mount a tmpfs");
        try {
            fill();
            recoverDyingAtEachStep();

            Path old = stores.resolve("+" + kept.getFileName());
            assertThat(warnings).anyMatch(each -> each.contains(old.toString()));
            assertThat(kept.resolve("data/stores").toRealPath()).isEqualTo(old.toRealPath());

            Files.move(stores.resolve(GROUP), stores.resolve("+new"));
            Files.move(old.resolve(GROUP), stores.resolve(GROUP));
            Path member = undone();
            Path mountPoint = member.resolve("data/stores");
            Files.delete(mountPoint);
            assertThat(ClusterRecoveryTest.succeeds("mount", "--bind", stores, Files.createDirectory(mountPoint)))
                    .isTrue();
            try {
                assertThat(append(member, "u")).isEqualTo("abcu");
            } finally {
                ClusterRecoveryTest.succeeds("umount", "-l", mountPoint);
            }
        } finally {
            ClusterRecoveryTest.succeeds("umount", "-l", stores);
        }
    }

    /** The snapshots drop the log, so only the store has the text. */
    private void fill() throws Exception {
        try (Node member = start(node);
                ConcordatAdmin admin = ConcordatAdmin.connect(home.resolve("c/admin.toml"))) {
            admin.createGroups("tenant", List.of(GROUP));
            Eventually.eventually(
                    "the group exists",
                    () -> member.configuration().group(GROUP).isPresent());
            for (String text : List.of("a", "b", "c")) {
                append(member, text);
                admin.backup(home.resolve("backup"));
            }
        }
    }

    private void recoverDyingAtEachStep() throws Exception {
        Files.writeString(
                Files.createDirectories(node.resolve("recovered.scratch/1")).resolve("left-by-a-kill"), "");
        List<Integer> progress = new ArrayList<>();
        for (int deaths = 0; deaths == 0 || HomeSwap.interrupted(node); deaths++) {
            assertThat(deaths).isLessThan(200);
            AtomicBoolean second = new AtomicBoolean();
            try {
                recovery()
                        .onStoreProgress((group, percent) -> progress.add(percent))
                        .beforeStep(() -> {
                            if (second.getAndSet(true)) {
                                throw new CancellationException();
                            }
                        })
                        .run();
            } catch (CancellationException e) {
                assertThat(HomeSwap.interrupted(node)).isTrue();
            }
        }
        assertThat(progress).endsWith(100);
        assertThat(node.resolve("recovered.scratch")).doesNotExist();
        assertThat(append(node, "n")).isEqualTo("abcn");
    }

    private ClusterRecovery recovery() {
        return ClusterRecovery.of(node)
                .hostType("tenant", name -> new Appender())
                .onWarning(warnings::add);
    }

    private Path undone() throws IOException {
        Files.copy(node.resolve(ClientFile.NAME), kept.resolve(ClientFile.NAME));
        return Files.move(kept, home.resolve("node-1"));
    }

    private static Node start(Path member) throws StartRefused {
        return Concordat.node(member)
                .hostType("tenant", Concordat.onDisk(Appender::new))
                .set("client.timeout", "60s")
                .start();
    }

    private static String append(Path member, String text) throws StartRefused {
        try (Node running = start(member)) {
            return append(running, text);
        }
    }

    private static String append(Node member, String text) {
        return member.group(GROUP).submit(Bytes.utf8(text)).join().orThrow().toUtf8();
    }
}
