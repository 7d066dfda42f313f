package io.concordat.storage.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.DurableStore.Summary;
import io.concordat.api.KeyRange;
import io.concordat.api.View;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.store.StoreState;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreDirectoryTest {
    @TempDir
    Path home;

    private StoreDirectory store;
    private StoreState state;

    @BeforeEach
    void open() throws IOException {
        store = new StoreDirectory(home);
        state = StoreState.of(store);
        state.checkWritesWith(() -> {});
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private static Bytes key(int number) {
        return new ByteWriter(4).u32(number).toBytes();
    }

    private void fill(int entries, int valueBytes) {
        SplittableRandom random = new SplittableRandom(entries);
        byte[] reused = new byte[valueBytes];
        for (int i = 0; i < entries; i++) {
            random.nextBytes(reused);
            state.put(key(i), Bytes.wrap(reused));
        }
    }

    @Test
    void aCommandThatOutgrowsTheBuffersIsUndoneFromTheDisk() throws IOException {
        fill(300, 10_000);
        Summary before = store.summary();
        long mark = state.position();
        fill(400, 9_000);
        state.remove(key(0));
        assertThat(home.resolve("working/undo-1")).exists();

        state.undoTo(mark);

        assertThat(store.summary()).isEqualTo(before);
        assertThat(home.resolve("working/undo-0")).doesNotExist();
        store.save("1");
        try (InputStream content = store.read("1")) {
            assertThat(store.receive("2", content)).isEqualTo(before);
        }
    }

    @Test
    void viewsAndScansEndWithAnExceptionWhenTheirStateIsReplacedOrClosed() throws IOException {
        fill(50, 1);
        store.save("1");
        View before = state.freeze();
        store.revert("1");
        assertThatThrownBy(() -> before.get(key(1))).hasMessageContaining("a snapshot has replaced");
        assertThat(state.failure()).isNull();

        View after = state.freeze();
        assertThatThrownBy(() -> state.scan(KeyRange.all(), (key, value) -> {
                    state.closeDatabase();
                    return true;
                }))
                .hasMessageContaining("is closed");
        assertThatThrownBy(() -> after.count(KeyRange.all())).hasMessageContaining("is closed");
        InputStream content = store.read("1");
        content.close();
        assertThatThrownBy(content::read).hasMessageContaining("is closed");
    }

    @Test
    void aReaderOnAnotherThreadSeesAWholeStateOrAnException() throws Exception {
        fill(200, 1);
        store.save("1");
        for (int round = 0; round < 5; round++) {
            View view = state.freeze();
            CountDownLatch reading = new CountDownLatch(1);
            CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
                do {
                    reading.countDown();
                } while (view.count(KeyRange.all()) == 200);
            });
            reading.await();
            state.remove(key(round));
            assertThat(state.count(KeyRange.all())).isEqualTo(199);
            store.revert("1");
            assertThatThrownBy(reader::get).hasCauseInstanceOf(UncheckedIOException.class);
            assertThat(state.failure()).isNull();
        }
    }

    @Test
    void aDamagedTableFailsAScanAndEveryLaterAccess() throws IOException {
        fill(100, 1_000);
        store.save("1");
        try (Stream<Path> files = Files.list(home.resolve("working"));
                FileChannel table = FileChannel.open(
                        files.filter(file -> file.toString().endsWith(".sst"))
                                .findAny()
                                .orElseThrow(),
                        StandardOpenOption.WRITE)) {
            table.write(ByteBuffer.allocate(64), 50_000);
        }
        assertThatThrownBy(() -> state.count(KeyRange.all())).hasMessageContaining("checksum");
        assertThatThrownBy(() -> state.get(key(0))).hasMessageContaining("checksum");
        assertThatThrownBy(store::summary).hasMessageContaining("checksum");
    }

    @Test
    void aCheckpointWithATruncatedManifestDoesNotOpenAsAnOlderState() throws IOException {
        fill(10, 1);
        store.save("1");
        try (Stream<Path> files = Files.list(home.resolve("checkpoints/1"));
                FileChannel manifest = FileChannel.open(
                        files.filter(file -> file.toString().contains("MANIFEST-"))
                                .findAny()
                                .orElseThrow(),
                        StandardOpenOption.WRITE)) {
            manifest.truncate(manifest.size() - 30);
        }
        assertThatThrownBy(() -> store.revert("1")).hasMessageContaining("is damaged");
        assertThatThrownBy(() -> store.read("1")).hasMessageContaining("is damaged");
    }

    @Test
    void aValueThatNoMemberCouldReceiveIsRefusedWithoutHarm() {
        assertThatThrownBy(() -> state.put(key(1), Bytes.wrap(new byte[(8 << 20) + 1])))
                .hasMessageContaining("at most 8388608 bytes");
        assertThat(store.summary().bytes()).isZero();
    }

    @Test
    void theFullestDatabaseIsFlushedEvenIfItIsIdle() {
        MemtableBudget<String> budget = new MemtableBudget<>(100, 70);
        assertThat(budget.wrote("idle", 500)).isEmpty();
        assertThat(budget.wrote("busy", 30)).isEmpty();
        assertThat(budget.wrote("busy", 1)).contains("idle");
        assertThat(budget.wrote("other", 69)).isEmpty();
    }
}
