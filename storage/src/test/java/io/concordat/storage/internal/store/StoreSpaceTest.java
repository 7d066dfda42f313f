package io.concordat.storage.internal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.KeyRange;
import io.concordat.api.View;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.store.StoreState;
import io.concordat.engine.internal.state.store.ViewUse;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a store keeps for its readers, and what it gives back. */
class StoreSpaceTest {
    private static final String SECRET = "Zq7Kp2Xw9Lm4Vb8Tn3Rc";
    private static final long MIB = 1 << 20;

    private final SplittableRandom random = new SplittableRandom(1);

    @TempDir
    Path home;

    private StoreDirectory store;
    private StoreState state;

    @BeforeEach
    void open() throws IOException {
        store = new StoreDirectory(home);
        state = StoreState.of(store);
        state.checkWritesWith(() -> {});
        Thread machine = Thread.currentThread();
        state.detectCallsWith(() -> Thread.currentThread().equals(machine));
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private static Bytes key(int number) {
        return new ByteWriter(4).u32(number).toBytes();
    }

    private void fill(int entries, int valueBytes) {
        byte[] value = new byte[valueBytes];
        for (int i = 0; i < entries; i++) {
            random.nextBytes(value);
            state.put(key(i), Bytes.wrap(value));
        }
        state.commit();
    }

    private void keepEvery(int step, int entries) {
        for (int i = 0; i < entries; i++) {
            if (i % step != 0) {
                state.remove(key(i));
            }
        }
        state.commit();
    }

    private File[] tables() {
        return home.resolve("working").toFile().listFiles(file -> TableLinks.isTable(file.toPath()));
    }

    private long tableBytes() {
        return Stream.of(tables()).mapToLong(File::length).sum();
    }

    private boolean holdsSecret() throws IOException {
        for (File table : tables()) {
            try {
                if (Files.readString(table.toPath(), ISO_8859_1).contains(SECRET)) {
                    return true;
                }
            } catch (NoSuchFileException compactedMeanwhile) {
                return holdsSecret();
            }
        }
        return false;
    }

    private static void await(Callable<Boolean> holds) throws Exception {
        long began = System.nanoTime();
        while (!holds.call()) {
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(30));
            LockSupport.parkNanos(1_000_000);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletionsFreeTheirSpaceWithoutFurtherWrites(boolean viewed) throws Exception {
        fill(100, 20_000);
        store.save("1");
        try (View view = viewed ? state.freeze() : state) {
            keepEvery(20, 100);
            assertThat(view.count(KeyRange.all())).isEqualTo(viewed ? 100 : 5);
        }
        await(() -> tableBytes() < 200_000);
        store.revert("1");
        assertThat(state.count(KeyRange.all())).isEqualTo(100);
    }

    @Test
    void deletionsFreeTheirSpaceInCompressedTables() throws Exception {
        byte[] noise = new byte[1_000];
        for (int i = 0; i < 1_500; i++) {
            random.nextBytes(noise);
            state.put(key(i), Bytes.wrap(Arrays.copyOf(noise, 4_000)));
        }
        state.commit();
        store.purge(Duration.ZERO);
        keepEvery(4, 1_500);
        await(() -> tableBytes() < 1_100_000);
    }

    @Test
    void aPurgeOfAClosedStoreThrowsTheDeclaredException() throws IOException {
        store.close();
        assertThatThrownBy(() -> store.purge(Duration.ZERO))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("closed");
    }

    @Test
    void scansOverScatteredDeletionsGetThemCompacted() throws Exception {
        fill(12_000, 20);
        store.save("1");
        keepEvery(40, 12_000);
        await(() -> state.count(KeyRange.all()) == 300 && tableBytes() < 30_000);
    }

    @Test
    void theSmallTablesOfAscendingKeysAreMerged() throws Exception {
        for (int i = 0; i < 70; i++) {
            state.put(key(i), key(i));
            state.commit();
            store.save(Integer.toString(i));
        }
        await(() -> {
            store.save("a");
            store.delete("a");
            return tables().length <= 12;
        });
        assertThat(state.count(KeyRange.all())).isEqualTo(70);
    }

    @Test
    void aLargerStoreMayHaveMoreTables() {
        CompactionDebt debt = new CompactionDebt(0);
        debt.counted(100);
        assertThat(debt.owesAll(1000 * MIB)).isFalse();
        assertThat(debt.owesAll(100 * MIB)).isTrue();
        debt.compactingAll();
        assertThat(debt.owesAll(100 * MIB)).isFalse();
    }

    @Test
    void aCompactionIsOwedOnlyWhenItIsPaidFor() {
        CompactionDebt debt = new CompactionDebt(0);
        debt.wrote(49 * MIB, 100 * MIB);
        assertThat(debt.owesAll(900 * MIB)).isFalse();
        debt.wrote(MIB, 100 * MIB);
        assertThat(debt.owesAll(149 * MIB)).isFalse();
        assertThat(debt.owesAll(150 * MIB)).isTrue();
        debt.compactingAll();
        assertThat(debt.owesAll(150 * MIB)).isFalse();

        debt.compactedGap(2_000_000_000);
        debt.crossed(KeyRange.all(), 900_000_000);
        assertThat(debt.owedGap()).isNull();
        debt.crossed(KeyRange.all(), 100_000_000);
        assertThat(debt.owedGap()).isNotNull();
    }

    @Test
    void aPurgeRemovesADeletedValueOnceNoViewShowsIt() throws Exception {
        fill(100, 100);
        state.put(key(99), Bytes.utf8(SECRET));
        state.commit();
        store.save("1");
        try (View before = state.freeze()) {
            state.remove(key(99));
            state.commit();
            assertThatThrownBy(() -> store.purge(Duration.ZERO)).hasMessageContaining("close the views");
            assertThat(before.get(key(99))).isEqualTo(Bytes.utf8(SECRET));
        }
        assertThat(holdsSecret()).isTrue();
        try (View after = state.freeze()) {
            store.purge(Duration.ZERO);
            await(() -> !holdsSecret());
            assertThat(after.count(KeyRange.all())).isEqualTo(99);
        }
    }

    private View frozenByAReader() {
        return CompletableFuture.supplyAsync(state::freeze, task -> new Thread(task).start())
                .join();
    }

    @Test
    void anotherThreadFreezesOnlyWholeBatches() {
        fill(10, 1);
        state.remove(key(0));
        View whileBuffered = frozenByAReader();
        // The scan writes the buffer to the database.
        assertThat(state.count(KeyRange.all())).isEqualTo(9);
        frozenByAReader().close();
        View whileWritten = frozenByAReader();
        state.remove(key(1));
        state.commit();
        assertThat(Stream.of(whileBuffered, whileWritten, frozenByAReader()).map(view -> view.count(KeyRange.all())))
                .containsExactly(10L, 10L, 8L);
    }

    @Test
    void aClosedViewFinishesItsScanAndRefusesFurtherReadsWithoutFailingTheStore() {
        fill(100, 1);
        View view = state.scoped(Bytes.EMPTY).freeze();
        int[] visited = {0};
        view.scan(KeyRange.all(), (key, value) -> {
            view.close();
            return ++visited[0] > 0;
        });
        assertThat(visited).containsExactly(100);
        assertThatThrownBy(() -> view.get(key(0))).isInstanceOf(IllegalStateException.class);
        state.close();
        state.scoped(key(0)).close();
        assertThat(state.failure()).isNull();
    }

    @Test
    void aViewAgesFromTheFirstWriteAfterItUntilItIsClosed() {
        View view = state.freeze();
        state.sampleViews(0);
        assertThat(state.sampleViews(50)).isEqualTo(new ViewUse(1, 0));
        fill(1, 1);
        state.sampleViews(60);
        assertThat(state.sampleViews(90)).isEqualTo(new ViewUse(1, 30));
        view.close();
        assertThat(state.sampleViews(99)).isEqualTo(ViewUse.NONE);
    }

    @Test
    void aTableIsCopiedWhereThereAreNoHardLinks() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(home.resolve("volume.zip"), Map.of("create", "true"))) {
            Path table = Files.writeString(zip.getPath("/1.sst"), "rows");
            TableLinks.linkOrCopy(table, Files.createDirectory(zip.getPath("/copy")));
            assertThat(Files.readString(zip.getPath("/copy/1.sst"))).isEqualTo("rows");
        }
    }
}
