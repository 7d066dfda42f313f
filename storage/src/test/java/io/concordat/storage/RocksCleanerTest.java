package io.concordat.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.Completion.Awaited;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class RocksCleanerTest {
    private static final int BURST_BYTES = 12 << 20;

    private static Bytes key(int index) {
        return new ByteWriter(4).u32(index).toBytes();
    }

    private static void write(RocksStore store, Change change) throws IOException {
        Awaited written = new Awaited();
        store.write(List.of(change), written);
        written.await("a test");
    }

    private static void flush(RocksStore store) throws InterruptedException {
        CountDownLatch settled = new CountDownLatch(1);
        store.reclaim(settled::countDown);
        assertThat(settled.await(30, TimeUnit.SECONDS)).isTrue();
    }

    private static long bytes(Path directory) {
        return Arrays.stream(Objects.requireNonNull(directory.toFile().listFiles()))
                .mapToLong(File::length)
                .sum();
    }

    /** Small values lie in tables. Large ones share a blob file, which the one that stays must not keep. */
    @ParameterizedTest
    @ValueSource(ints = {RocksStore.BLOB_BYTES / 2, 16 * RocksStore.BLOB_BYTES})
    void deletedValuesGiveTheirSpaceBackWithoutFurtherWrites(int size, @TempDir Path home) throws Exception {
        Path log = home.resolve("log");
        Bytes value = Bytes.wrap(new byte[size]);
        int count = BURST_BYTES / size;
        try (RocksStore store = RocksStore.open(log, false)) {
            for (int index = 0; index <= count; index++) {
                write(store, new Change.Put(key(index), value));
            }
            flush(store);
            write(store, new Change.DeleteRange(key(0), key(count)));
            assertThat(bytes(log)).isGreaterThan(BURST_BYTES);

            flush(store);
            // Passes do not overlap, so the one before has compacted.
            flush(store);

            assertThat(bytes(log)).isLessThan(1 << 20);
            assertThat(store.get(key(count))).isEqualTo(value);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {RocksStore.BLOB_BYTES / 2, 2 * RocksStore.BLOB_BYTES})
    void aSmallLogErasesADeletedValueThatSharesItsFileWithALiveOne(int size, @TempDir Path home) throws Exception {
        Path log = home.resolve("log");
        String secret = "personal data";
        Bytes kept = Bytes.wrap(new byte[2 * size]);
        try (RocksStore store = RocksStore.open(log, false)) {
            write(store, new Change.Put(key(1), Bytes.utf8(secret + ".".repeat(size))));
            write(store, new Change.Put(key(2), kept));
            flush(store);
            write(store, new Change.DeleteRange(key(0), key(2)));
            flush(store);
            flush(store);
            assertThat(store.get(key(2))).isEqualTo(kept);
        }

        for (File file : Objects.requireNonNull(log.toFile().listFiles())) {
            assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain(secret);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {RocksStore.BLOB_BYTES / 2, 16 * RocksStore.BLOB_BYTES})
    void aPurgeErasesADeletedValueFromALargeLog(int size, @TempDir Path home) throws Exception {
        Path log = home.resolve("log");
        String secret = "personal data";
        Bytes kept = Bytes.wrap(new byte[size]);
        try (RocksStore store = RocksStore.open(log, false)) {
            write(store, new Change.Put(key(0), Bytes.utf8(secret + ".".repeat(size))));
            for (int index = 1; index <= BURST_BYTES / size; index++) {
                write(store, new Change.Put(key(index), kept));
            }
            flush(store);
            write(store, new Change.DeleteRange(key(0), key(1)));

            store.purge().join();

            assertThat(store.get(key(1))).isEqualTo(kept);
            for (File file : Objects.requireNonNull(log.toFile().listFiles())) {
                assertThat(Files.readString(file.toPath(), StandardCharsets.ISO_8859_1)
                                .contains(secret))
                        .as(file.getName())
                        .isFalse();
            }
        }
    }

    @Test
    void aLargeValueCanBeReadFromAStoppedStoreThatIsFullyCompacted(@TempDir Path home) throws Exception {
        Path log = home.resolve("log");
        Bytes value = Bytes.wrap(new byte[RocksStore.BLOB_BYTES]);
        try (RocksStore store = RocksStore.open(log, false)) {
            write(store, new Change.Put(key(1), value));
            flush(store);
            flush(store);
        }

        try (RocksStore store = RocksStore.openReadOnly(log)) {
            assertThat(store.get(key(1))).isEqualTo(value);
        }
    }

    @Test
    void aTableThatCannotBeWrittenFailsAnIdleStore(@TempDir Path home) throws Exception {
        Path log = home.resolve("log");
        try (RocksStore store = RocksStore.open(log, false)) {
            write(store, new Change.Put(key(1), key(1)));
            assertThat(store.failure()).isEmpty();
            for (int number = 1; number < 50; number++) {
                Files.createDirectory(log.resolve(String.format(Locale.ROOT, "%06d.sst", number)));
            }
            store.reclaim(() -> {});
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            while (store.healthy() && System.nanoTime() - deadline < 0) {
                Thread.onSpinWait();
            }
            assertThat(store.failure().orElseThrow()).contains("could not write or sync a table");
        }
    }
}
