package io.concordat.storage;

import static io.concordat.storage.StoredNode.newest;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Limits;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.RecordFormat.StoredRecord;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.storage.OfflineVerify.Verification;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage is not only found but named: which file, where, which record. */
@Tag("slow")
class DamageLocationTest {
    @TempDir
    private Path temporary;

    /** Most bytes of tables and write-ahead logs belong to a record, and their damage leads to it. */
    @Test
    void aChangedByteLeadsToItsRecord() throws IOException {
        Path data = temporary.resolve("data");
        StoredNode.first(data).append(60).close();
        StoredNode.next(data).append(60).close();
        assertThat(namedIn(data, ".sst")).contains("group 0 record BATCH 1", "group 0 record BATCH 40");
        assertThat(namedIn(data, ".log"))
                .contains("group 0 record BATCH 62", "group 0 record BATCH 121")
                .doesNotContain("group 0 record BATCH 40");
    }

    private static TreeSet<String> namedIn(Path data, String suffix) throws IOException {
        TreeSet<String> names = new TreeSet<>();
        Path file = newest(data, suffix);
        long size = Files.size(file);
        for (long at = 50; at < size; at += size / 300) {
            SealTest.flip(file, at, 1);
            if (suffix.equals(".sst")) {
                names.add(RocksFileCheck.damagedInTable(file, Math.max(0, at - 2_000)));
            } else {
                RocksFileCheck check = RocksFileCheck.of(file);
                check.damaged().forEach(damage -> names.add(damage.record()));
                check.torn().ifPresent(damage -> names.add(damage.record()));
            }
            SealTest.flip(file, at, 1);
        }
        return names;
    }

    @Test
    void aRecordInATableIsNamedWhateverByteOfItsContentChanged() throws IOException {
        StoredRecord record = new StoredRecord(3, RecordKind.BATCH, 77, 5, Hash.ZERO, Bytes.wrap(new byte[1_000]));
        StoredRecord before = new StoredRecord(3, RecordKind.BATCH, 76, 5, Hash.ZERO, Bytes.wrap(new byte[9]));
        Bytes value = RecordFormat.encode(record);
        Bytes first = Bytes.concat(Bytes.utf8("before"), RecordFormat.encode(before), Bytes.utf8("between"));
        Path file = temporary.resolve("000001.sst");
        Files.write(file, Bytes.concat(first, value, Bytes.utf8("after")).toArray());
        assertThat(RocksFileCheck.damagedInTable(file, 0))
                .isEqualTo("the table's own structure after group 3 record BATCH 77");
        for (int at = 30; at < value.length(); at++) {
            SealTest.flip(file, first.length() + at, 0);
            assertThat(RocksFileCheck.damagedInTable(file, 0)).isEqualTo("group 3 record BATCH 77");
            SealTest.flip(file, first.length() + at, 0);
        }
    }

    /** Without a seal the write-ahead log's own checksums are read; only what ends it can hide damage, and is named. */
    @Test
    void aCrashedDirectoryIsReadByteByByteTooAndSaysWhereNothingVouches() throws IOException {
        Path data = temporary.resolve("data");
        StoredNode running = StoredNode.first(data).append(60).settled();
        Path copy = CrashTest.copy(data, temporary.resolve("crashed"));
        running.close();
        assertThat(copy.resolve("SEAL")).doesNotExist();
        assertThat(OfflineVerify.verify(copy, Limits.DEFAULTS).ok()).isTrue();
        Path wal = newest(copy, ".log");
        String name = copy.relativize(wal).toString();
        long size = Files.size(wal);
        for (long at = 3; at < size; at += size / 25) {
            SealTest.flip(wal, at, 3);
            Verification found = OfflineVerify.verify(copy, Limits.DEFAULTS);
            if (found.ok()) {
                assertThat(found.note()).contains(name + " from offset ");
                assertThat(at).isGreaterThan(size * 9 / 10);
            } else {
                assertThat(found.mismatches().get(0).record()).isNotEmpty();
            }
            SealTest.flip(wal, at, 3);
        }
        assertThat(OfflineVerify.verify(copy, Limits.DEFAULTS).ok()).isTrue();
    }

    /** What reads damaged files must itself survive anything. */
    @Test
    void anyBytesAreReadWithoutAFailure() throws IOException {
        Random random = new Random(3);
        Path file = temporary.resolve("000009.log");
        for (int i = 0; i < 300; i++) {
            byte[] bytes = new byte[random.nextInt(80_000)];
            random.nextBytes(bytes);
            if (i % 3 == 0 && bytes.length > 20) {
                byte[] text = "\0\0\0\0\40\0\1".getBytes(StandardCharsets.ISO_8859_1);
                System.arraycopy(text, 0, bytes, 0, text.length);
            }
            Files.write(file, bytes);
            assertThat(RocksFileCheck.of(file)).isNotNull();
            assertThat(RocksFileCheck.damagedInTable(file, random.nextInt(bytes.length + 1)))
                    .isNotEmpty();
        }
    }
}
