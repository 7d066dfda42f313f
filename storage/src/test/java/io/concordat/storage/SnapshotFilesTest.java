package io.concordat.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.SnapshotSchedule.Pace;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.SnapshotWriter;
import io.concordat.engine.internal.snapshot.SnapshotWriter.WriteJob;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.protocol.Event;
import io.concordat.protocol.SnapshotMark;
import io.concordat.storage.OfflineVerify.Mismatch;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots on real files: they come back as they were, and what changed is found and named. */
class SnapshotFilesTest {
    @TempDir
    private Path temporary;

    private final MerkleState state = new MerkleState();

    private Path withSnapshot(boolean sealed) throws IOException {
        return withSnapshot(sealed, false);
    }

    private Path withSnapshot(boolean sealed, boolean compacted) throws IOException {
        for (int i = 0; i < 3_000; i++) {
            state.put(Bytes.utf8("key-" + i), Bytes.wrap(new byte[400 + i % 100]));
        }
        Path data = temporary.resolve("data");
        StoredNode node = StoredNode.first(data).append(5).written();
        SnapshotStore store = SnapshotStore.open(node.disk.snapshots(0));
        List<SnapshotMark> taken = new ArrayList<>();
        SnapshotWriter taking = new SnapshotWriter(
                store,
                Runnable::run,
                node.loop,
                node.loop,
                Settings.NONE,
                event -> taken.add(((Event.SnapshotReady) event).mark()));
        taking.take(
                new FrozenGroup(6, 0, state.freeze(), null),
                new WriteJob.Metadata(1, node.tail.hash(), StoredNode.GENESIS, Pace.NONE));
        while (taken.isEmpty()) {
            node.loop.advance(1_000_000_000L);
        }
        if (compacted) {
            node.compact(taken.get(0)).append(3);
        }
        node.close();
        if (!sealed) {
            Files.delete(data.resolve("SEAL"));
        }
        return data;
    }

    private static List<Path> snapshotFiles(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("snapshots/0"))) {
            return files.sorted().toList();
        }
    }

    @Test
    void aManifestThatWasNamedAndSealedWithPersianDigitsIsRead() throws Exception {
        Path data = withSnapshot(true, true);
        List<Path> files = snapshotFiles(data);
        Path manifest = files.get(files.size() - 1);
        Files.move(manifest, Path.of(URI.create(manifest.toUri().toString().replace("manifest-0", "manifest-%DB%B0"))));
        String seal = Objects.requireNonNull(DurableFiles.read(data.resolve("SEAL")))
                .replace("manifest-0", "manifest-\u06f0");
        String sum = DurableFiles.checksum(Bytes.wrap(seal.getBytes(StandardCharsets.ISO_8859_1)));
        Files.writeString(data.resolve("SEAL"), seal + "crc32c " + sum + "\n");
        assertThat(manifest).doesNotExist();

        assertThat(OfflineVerify.verify(data, Limits.DEFAULTS).mismatches()).isEmpty();
        try (StoredNode next = StoredNode.next(data)) {
            SnapshotStore store = SnapshotStore.open(next.disk.snapshots(0));
            assertThat(LoadedSnapshot.load(store, store.manifests().get(0))
                            .state()
                            .root())
                    .isEqualTo(state.root());
        }
        assertThat(manifest).exists();
    }

    @Test
    void aSnapshotSurvivesTheProcessAndIsVerifiedOffline() throws Exception {
        Path data = withSnapshot(true);
        assertThat(OfflineVerify.verify(data, Limits.DEFAULTS).mismatches()).isEmpty();
        try (StoredNode next = StoredNode.next(data)) {
            SnapshotStore store = SnapshotStore.open(next.disk.snapshots(0));
            LoadedSnapshot loaded = LoadedSnapshot.load(store, store.manifests().get(0));
            assertThat(loaded.state().root()).isEqualTo(state.root());
        }
    }

    @Test
    void anyFlippedBitIsNamedWithFileAndRecordAlsoWithoutASeal() throws Exception {
        Path data = withSnapshot(false);
        Random random = new Random(7);
        List<Path> files = snapshotFiles(data);
        assertThat(files).hasSizeGreaterThan(2);
        for (int round = 0; round < 40; round++) {
            Path file = files.get(round % files.size());
            long at = random.nextLong(Files.size(file) - 4);
            int bit = random.nextInt(8);
            SealTest.flip(file, at, bit);

            List<Mismatch> found = OfflineVerify.verify(data, Limits.DEFAULTS).mismatches();

            assertThat(found).as("%s at %d", file, at).isNotEmpty();
            Mismatch first = found.get(0);
            assertThat(first.file()).isEqualTo("snapshots/0/" + file.getFileName());
            assertThat(first.offset()).isZero();
            assertThat(first.record()).startsWith("group 0 snapshot");
            SealTest.flip(file, at, bit);
        }
    }

    @Test
    void D4_aLogWithoutTheSnapshotThatItContinuesIsDamaged() throws Exception {
        Path data = withSnapshot(false, true);
        assertThat(OfflineVerify.verify(data, Limits.DEFAULTS).mismatches()).isEmpty();
        for (Path file : snapshotFiles(data)) {
            Files.delete(file);
        }

        assertThat(OfflineVerify.verify(data, Limits.DEFAULTS).mismatches())
                .singleElement()
                .satisfies(m -> assertThat(m.message()).contains("the log begins after 6"));
    }

    @Test
    void F22_aSnapshotStopsBeforeTheReserveAndDoesNotEndWriting() throws Exception {
        Path data = temporary.resolve("data");
        long free = Files.getFileStore(temporary).getUsableSpace();
        // Above the reserve, and by less than a quarter of it.
        DataDirectory.create(data, StoredNode.CLUSTER, 1);
        try (RocksDisk disk =
                RocksDisk.open(DataDirectory.open(data, StoredNode.CLUSTER, 1), true, free / 10 * 9, fresh -> {})) {
            assertThat(disk.shortOfSpace()).isFalse();
            assertThatThrownBy(() -> disk.snapshots(0).write("chunk", Bytes.utf8("content")))
                    .hasMessageContaining("reserve");
        }
    }

    @Test
    void aSmallFileMayTakeHalfOfTheReserve() throws Exception {
        Path data = temporary.resolve("data");
        long free = Files.getFileStore(temporary).getUsableSpace();
        DataDirectory.create(data, StoredNode.CLUSTER, 1);
        try (RocksDisk disk =
                RocksDisk.open(DataDirectory.open(data, StoredNode.CLUSTER, 1), true, free, fresh -> {})) {
            disk.snapshots(0).writeFromReserve("small", Bytes.utf8("content"));

            assertThat(disk.snapshots(0).read("small", 100).toUtf8()).isEqualTo("content");
        }
        try (RocksDisk disk =
                RocksDisk.open(DataDirectory.open(data, StoredNode.CLUSTER, 1), true, 3 * free, fresh -> {})) {
            assertThatThrownBy(() -> disk.snapshots(0).writeFromReserve("small", Bytes.utf8("other")))
                    .hasMessageContaining("reserve");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aFailedSyncFailsTheDiskButAFileThatCannotBeOpenedDoesNot() throws Exception {
        Path data = temporary.resolve("data");
        DataDirectory.create(data, StoredNode.CLUSTER, 1);
        try (RocksDisk disk = RocksDisk.open(DataDirectory.open(data, StoredNode.CLUSTER, 1), true)) {
            SnapshotFolder folder = disk.snapshots(0);
            Files.createSymbolicLink(data.resolve("snapshots/0/cycle"), Path.of("cycle"));
            // Linux opens this device, and refuses to sync it.
            Files.createSymbolicLink(data.resolve("snapshots/0/device"), Path.of("/dev/null"));

            assertThatThrownBy(() -> folder.sync("cycle")).isInstanceOf(IOException.class);
            assertThat(disk.failure()).isEmpty();

            assertThatThrownBy(() -> folder.sync("device")).isInstanceOf(IOException.class);
            assertThat(disk.failure().orElseThrow()).contains("a sync of", "snapshots/0");
        }
    }

    @Test
    void aClosedDiskTakesNoMoreChanges() throws Exception {
        StoredNode node = StoredNode.first(temporary.resolve("data"));
        SnapshotFolder folder = node.disk.snapshots(0);
        folder.write("one", Bytes.utf8("content"));
        folder.sync("one");
        folder.rename("one", "two");
        folder.syncNames();
        assertThat(folder.list()).containsExactly("two");
        assertThat(folder.read("two", 7)).isEqualTo(Bytes.utf8("content"));
        assertThatThrownBy(() -> folder.read("two", 6)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> folder.read("one", 6)).isInstanceOf(NoSuchFileException.class);
        folder.delete("two");
        folder.delete("two");
        node.close();
        assertThatThrownBy(() -> folder.write("three", Bytes.EMPTY)).hasMessageContaining("closed");
    }
}
