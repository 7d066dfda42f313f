package io.concordat.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.config.Limits;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.storage.OfflineVerify.Mismatch;
import io.concordat.storage.OfflineVerify.Verification;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One flipped bit in any data file of a cleanly stopped node is found before anything of it is served. */
class SealTest {
    @TempDir
    private Path temporary;

    private Path stopped() throws IOException {
        return stopped(LogStore.ROCKSDB);
    }

    /** Started twice, so that under RocksDB both a table and a write-ahead log hold records. */
    private Path stopped(LogStore store) throws IOException {
        Path data = temporary.resolve("data");
        StoredNode.first(data, store).append(60).close();
        StoredNode.next(data).append(60).close();
        return data;
    }

    private static List<String> dataFiles(Path data) throws IOException {
        try (Stream<Path> all = Files.walk(data)) {
            return all.filter(Files::isRegularFile)
                    .map(f -> data.relativize(f).toString())
                    .filter(f -> !f.endsWith("LOCK") && !f.contains("LOG"))
                    .sorted()
                    .toList();
        }
    }

    static void flip(Path file, long at, int bit) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(at);
            int old = open.read();
            open.seek(at);
            open.write(old ^ 1 << bit);
        }
    }

    @ParameterizedTest
    @EnumSource(LogStore.class)
    void anyFlippedBitInAnyFileIsFoundAndNamed(LogStore store) throws Exception {
        Path data = stopped(store);
        List<String> files = dataFiles(data);
        assertThat(files).contains("IDENTITY", "SEAL", "slots/0");
        List<String> kinds = store == LogStore.ROCKSDB
                ? List.of(".*\\.sst", "log/\\d+\\.log", "log/MANIFEST.*")
                : List.of(".*\\.segment", "log/segments/MANIFEST");
        kinds.forEach(kind -> assertThat(files).anyMatch(f -> f.matches(kind)));
        Set<String> records = new TreeSet<>();
        for (String name : files) {
            Path file = data.resolve(name);
            long size = Files.size(file);
            for (int i = 0; i < 5 && size > 0; i++) {
                long at = Math.min(size - 1, size * i / 4);
                flip(file, at, i);
                Verification found = OfflineVerify.verify(data, Limits.DEFAULTS);
                assertThat(found.ok())
                        .as("bit %d of byte %d of %s", i, at, name)
                        .isFalse();
                Mismatch first = found.mismatches().get(0);
                assertThat(first.file()).isEqualTo(name);
                assertThat(first.offset())
                        .as("bit %d of byte %d of %s", i, at, name)
                        .isBetween(Math.max(0, at - (64 << 10)), at);
                assertThat(first.record()).isNotEmpty();
                records.add(first.record());
                assertThatThrownBy(() -> StoredNode.next(data))
                        .isInstanceOf(StorageException.class)
                        .hasMessageContaining(name);
                flip(file, at, i);
            }
        }
        assertThat(records).contains("group 0 watermark");
        assertThat(records).filteredOn(r -> r.contains("record BATCH")).hasSizeGreaterThan(4);
        try (StoredNode repaired = StoredNode.next(data)) {
            assertThat(repaired.opened.recovery()).isEqualTo(new Recovery.Intact());
            assertThat(repaired.tail.index()).isEqualTo(121);
        }
    }

    @Test
    void missingCutAndForeignFilesAreFound() throws Exception {
        Path data = stopped();
        Path slots = data.resolve("slots/0");
        byte[] content = Files.readAllBytes(slots);
        Files.delete(slots);
        assertThatThrownBy(() -> StoredNode.next(data)).hasMessageContaining("missing");
        Files.write(slots, java.util.Arrays.copyOf(content, 1_000));
        assertThatThrownBy(() -> StoredNode.next(data)).hasMessageContaining("slots/0");
        Files.write(slots, content);
        Files.createFile(data.resolve("log/000999.sst"));
        assertThatThrownBy(() -> StoredNode.next(data)).hasMessageContaining("was not there");
        Files.delete(data.resolve("log/000999.sst"));
        StoredNode.next(data).close();
    }

    @ParameterizedTest
    @EnumSource(LogStore.class)
    void verifyingReportsWhatTheLogHoldsAndChangesNothing(LogStore store) throws Exception {
        Path data = stopped(store);
        String before = everything(data);
        Verification verified = OfflineVerify.verify(data, Limits.DEFAULTS);
        assertThat(verified.ok()).isTrue();
        assertThat(verified.sealed()).isTrue();
        assertThat(verified.note()).isEmpty();
        assertThat(verified.groups()).hasSize(1);
        assertThat(verified.groups().get(0).firstIndex()).isEqualTo(1);
        assertThat(verified.groups().get(0).tail().index()).isEqualTo(121);
        assertThat(everything(data)).isEqualTo(before);

        Path copy = CrashTest.copy(data, temporary.resolve("copy"));
        assertThat(OfflineVerify.verify(copy, Limits.DEFAULTS)).isEqualTo(verified);
        assertThat(copy.resolve("LOCK")).doesNotExist();
    }

    @Test
    void aStartRemovesTheSeal() throws Exception {
        Path data = stopped();
        try (StoredNode running = StoredNode.next(data)) {
            assertThat(data.resolve("SEAL")).doesNotExist();
            running.append(1);
        }
        assertThat(OfflineVerify.verify(data, Limits.DEFAULTS).sealed()).isTrue();
    }

    @Test
    void anotherDirectoryIsAUsageError() {
        assertThatThrownBy(() -> OfflineVerify.verify(temporary, Limits.DEFAULTS))
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.USAGE));
    }

    private static String everything(Path data) throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> paths = Files.walk(data)) {
            for (Path path : paths.sorted().toList()) {
                all.append(path)
                        .append(' ')
                        .append(Files.getLastModifiedTime(path))
                        .append('\n');
            }
        }
        return all.toString();
    }
}
