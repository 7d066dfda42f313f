package io.concordat.storage;

import static io.concordat.storage.StoredNode.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.platform.internal.NativeCache;
import io.concordat.storage.DataDirectory.Identity;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.NativeLibrary;
import io.concordat.storage.internal.files.StoredFile;
import io.concordat.storage.internal.files.Volume;
import io.concordat.storage.internal.store.StoreDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
    private static final Bytes CLUSTER = StoredNode.CLUSTER;

    @TempDir
    private Path temporary;

    private Path data;

    @BeforeEach
    void name() {
        data = temporary.resolve("data");
    }

    @Test
    void aDirectoryOfAnotherFormatIsRefusedWithAWayOut() throws Exception {
        Path file = temporary.resolve("IDENTITY");
        DurableFiles.write(file, "concordat-data 99\ncluster " + "00".repeat(16) + "\nnode 1\nfresh false\n");

        assertThatThrownBy(() -> Identity.read(file))
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.WRONG_VERSION))
                .hasMessageContaining("continue with the build that wrote it");
    }

    @Test
    void theChangesThatAStopSavesAreKnownFiles() {
        assertThat(StoredFile.named("snapshots/1/changed-0-in-saved-manifest-00000000000000000059-3a8cada4250d55b9"))
                .contains(StoredFile.LAST_CHANGE);
    }

    @Test
    @Tag("root")
    void theStoresThatRootHasCreatedPassToTheOwnerOfTheDirectory() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to change owners");
        DataDirectory.create(data, CLUSTER, 1);
        Files.setAttribute(data, "unix:uid", 1234);
        try (DataDirectory open = DataDirectory.open(data, CLUSTER, 1)) {
            new StoreDirectory(open.path().resolve("stores/ledger")).close();
        }
        for (Path file : Volume.walk(data.resolve("stores"))) {
            assertThat(Files.getAttribute(file, "unix:uid")).as("%s", file).isEqualTo(1234);
        }
    }

    @Test
    void aNewNodesDirectoryIsFreshUntilFormatted() throws Exception {
        DataDirectory.create(data, CLUSTER, 3);
        try (DataDirectory first = DataDirectory.open(data, CLUSTER, 3)) {
            assertThat(first.fresh()).isTrue();
        }
        try (DataDirectory again = DataDirectory.open(data, CLUSTER, 3)) {
            assertThat(again.fresh()).as("the first start was interrupted").isTrue();
            again.formatted();
            assertThat(again.fresh()).isFalse();
        }
        try (DataDirectory later = DataDirectory.open(data, CLUSTER, 3)) {
            assertThat(later.fresh()).isFalse();
        }
    }

    @Test
    void aLostDirectoryIsNotFresh() throws Exception {
        try (DataDirectory lost = DataDirectory.open(data, CLUSTER, 3)) {
            assertThat(lost.fresh()).isFalse();
        }
    }

    @Test
    void aNewNodeOverwritesNoExistingDirectory() throws Exception {
        Files.createDirectories(data);
        Files.writeString(data.resolve("something"), "mine");
        refused(ErrorCode.STORAGE_FAILED, "not empty", () -> {
            DataDirectory.create(data, CLUSTER, 3);
            return data;
        });
        refused(ErrorCode.STORAGE_FAILED, "no IDENTITY", () -> DataDirectory.open(data, CLUSTER, 3));
    }

    /** Every new ext4 file system has {@code lost+found}; an interrupted first start leaves {@code IDENTITY.part}. */
    @Test
    void D6_aNewDiskIsTakenAndSealedWhateverTheFileSystemPutsThere() throws Exception {
        Path found = Files.createDirectories(data.resolve("lost+found"));
        Files.writeString(data.resolve("IDENTITY.part"), "conc");
        DataDirectory.create(data, CLUSTER, 3);
        Files.delete(data.resolve("IDENTITY"));
        Files.writeString(data.resolve("IDENTITY.part"), "conc");

        RocksDisk.open(DataDirectory.open(data, CLUSTER, 3), true).close();
        assertThat(Files.readString(data.resolve("SEAL"))).contains("IDENTITY").doesNotContain("lost+found");
        Files.writeString(found.resolve("#12"), "what fsck has found");
        DataDirectory.open(data, CLUSTER, 3).close();
    }

    @Test
    void D8_onlyTheOwnerCanReadTheData() throws Exception {
        DataDirectory.create(data, CLUSTER, 3);
        assertThat(mode(data)).isEqualTo("rwx------");
        Path lost = temporary.resolve("lost");
        try (RocksDisk disk = RocksDisk.open(DataDirectory.open(lost, CLUSTER, 3), true)) {
            disk.snapshots(0);
            for (String name : List.of("", "log", "slots", "snapshots", "snapshots/0")) {
                assertThat(mode(lost.resolve(name))).as(name).isEqualTo("rwx------");
            }
        }
    }

    /** As {@code verify} does it for a user who may read the directory and not write to it. */
    @Test
    void D9_aUserWhoMayOnlyReadDetectsARunningNode() throws Exception {
        DataDirectory.create(data, CLUSTER, 3);
        DataDirectory.open(data, CLUSTER, 3).close();
        String signed = Files.readString(data.resolve("LOCK"));
        try (DirectoryLock first = Objects.requireNonNull(DirectoryLock.borrow(data))) {
            assertThat(first).isNotNull();
            refused(ErrorCode.DIRECTORY_IN_USE, "process", () -> DataDirectory.open(data, CLUSTER, 3));
        }
        assertThat(Files.readString(data.resolve("LOCK"))).isEqualTo(signed);
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void anothersDirectoryIsRefused() throws Exception {
        DataDirectory.create(data, CLUSTER, 3);
        refused(ErrorCode.WRONG_CLUSTER, CLUSTER.toHex(), () -> DataDirectory.open(data, Bytes.wrap(new byte[16]), 3));
        refused(ErrorCode.WRONG_IDENTITY, "node 3, not to node 4", () -> DataDirectory.open(data, CLUSTER, 4));
        DataDirectory.open(data, CLUSTER, 3).close();
    }

    @Test
    void aNewerFormatIsRefusedAndADamagedFileIsNotTakenForOne() throws Exception {
        DataDirectory.create(data, CLUSTER, 3);
        Path identity = data.resolve("IDENTITY");
        String text = Files.readString(identity);
        Files.writeString(identity, text.replace("concordat-data 2", "concordat-data 3"));
        refused(ErrorCode.STORAGE_FAILED, "checksum", () -> DataDirectory.open(data, CLUSTER, 3));
        DurableFiles.write(identity, "concordat-data 99\nwhatever\n");
        refused(ErrorCode.WRONG_VERSION, "data format 99", () -> DataDirectory.open(data, CLUSTER, 3));
    }

    @Test
    void twoNodesOfOneProcessDoNotShareADirectory() throws Exception {
        DataDirectory.create(data, CLUSTER, 3);
        try (DataDirectory held = DataDirectory.open(data, CLUSTER, 3)) {
            assertThat(held.path()).isEqualTo(data);
            String pid = "process " + ProcessHandle.current().pid();
            refused(ErrorCode.DIRECTORY_IN_USE, pid, () -> DataDirectory.open(data, CLUSTER, 3));
            refused(ErrorCode.DIRECTORY_IN_USE, pid, () -> DataDirectory.open(data.resolve("../data"), CLUSTER, 3));
        }
        DataDirectory.open(data, CLUSTER, 3).close();
    }

    @Test
    void theNativeLibraryIsUnpackedOnce() throws Exception {
        Path directory = NativeLibrary.unpacked(new NativeCache(temporary, 0));
        var before = Files.getLastModifiedTime(directory);
        assertThat(NativeLibrary.unpacked(new NativeCache(temporary, 0))).isEqualTo(directory);
        assertThat(Files.getLastModifiedTime(directory)).isEqualTo(before);
        assertThat(mode(directory)).isEqualTo("rwx------");
    }
}
