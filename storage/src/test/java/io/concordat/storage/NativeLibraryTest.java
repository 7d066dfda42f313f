package io.concordat.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.error.ErrorCode;
import io.concordat.platform.internal.NativeCache;
import io.concordat.storage.internal.files.NativeLibrary;
import io.concordat.storage.internal.files.Volume;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;

class NativeLibraryTest {
    @Test
    void aLibraryOfAnotherVersionThanTheJarIsRefused() throws Exception {
        String classes = "jar:file:/app/lib/rocksdbjni-11.1.1.jar!/org/rocksdb/RocksDB.class";
        NativeLibrary.requireSameVersion("11.1.0", classes);
        NativeLibrary.requireSameVersion("11.1.0", "jar:file:/app/merged.jar!/org/rocksdb/RocksDB.class");
        assertThatThrownBy(() -> NativeLibrary.requireSameVersion("11.10.1", classes))
                .hasMessageContaining("has version 11.10.1, but this program needs 11.1.");
    }

    @Test
    void aCacheThatCannotBeTrustedGetsASiblingForThisUser(@TempDir Path volume) throws Exception {
        // Only root could create another user's directory. A link is refused by the same check.
        Path foreign = Files.createDirectory(volume.resolve("foreign"));
        Path cache = Files.createSymbolicLink(volume.resolve(".native"), foreign);

        assertThat(NativeLibrary.unpacked(new NativeCache(cache, 0)))
                .hasParentRaw(
                        volume.resolve(".native-" + Files.getOwner(foreign).getName()))
                .isNotEmptyDirectory();
        assertThat(foreign).isEmptyDirectory();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aReaderTakesOnlyItsOwnLibraryFromADataDirectory(@TempDir Path volume) throws Exception {
        Path data = volume.resolve("node-1/data");
        Path directory = NativeLibrary.unpacked(new NativeCache(data.resolve(NativeCache.IN_VOLUME), 0));
        Path library = Volume.list(directory).get(0);
        assertThat(NativeLibrary.leftByNode(data)).isEqualTo(directory);
        Path old = Files.createDirectories(volume.resolve("node-1/before-recovery-1/data"));
        assertThat(NativeLibrary.leftByNode(old).normalize()).isEqualTo(directory);

        Path other = Files.createFile(directory.resolve("libsnappy.so"));
        assertThat(NativeLibrary.leftByNode(data)).isNull();
        Files.delete(other);

        byte[] changed = Files.readAllBytes(library);
        changed[changed.length / 2] ^= 1;
        Files.write(library, changed);
        assertThat(NativeLibrary.leftByNode(data)).isNull();
    }

    @Test
    void aTableOfANewerFormatIsBlamedOnTheVersionOfTheLibrary(@TempDir Path volume) throws Exception {
        Path log = volume.resolve("log");
        RocksStore.open(log, false).close();
        Path table;
        try (RocksDB db = RocksDB.open(log.toString());
                FlushOptions flush = new FlushOptions()) {
            db.put(new byte[1], new byte[1]);
            db.flush(flush);
            table = Path.of(log.toString(), db.getLiveFilesMetaData().get(0).fileName());
        }
        byte[] bytes = Files.readAllBytes(table);
        // A table ends with its format version and a magic number.
        bytes[bytes.length - Long.BYTES - Integer.BYTES] = 99;
        Files.write(table, bytes);

        StoredNode.refused(
                ErrorCode.STORAGE_FAILED,
                "a newer RocksDB than this program's " + RocksDB.rocksdbVersion(),
                () -> RocksStore.open(log, false));
    }
}
