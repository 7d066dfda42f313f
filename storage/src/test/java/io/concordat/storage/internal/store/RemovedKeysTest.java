package io.concordat.storage.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.View;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.engine.internal.state.store.StoreState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Scans of a store from which long runs of keys were removed. */
class RemovedKeysTest {
    @TempDir
    Path home;

    private StoreDirectory store;
    private StoreState state;

    @BeforeEach
    void open() throws IOException {
        store = new StoreDirectory(home.resolve("store"));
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

    @ParameterizedTest
    @CsvSource({"false, 0", "false, 500", "true, 500"})
    void aQueueOrStackDoesNotStepOverAllThatItHasRemoved(boolean stack, int backlog) throws RocksDBException {
        int polls = 800;
        KeyRange range = stack ? KeyRange.all().reversed() : KeyRange.all();
        // The counters belong to the thread, so any database shows them.
        try (RocksDB counters = RocksDB.open(home.resolve("counters").toString())) {
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            counters.getPerfContext().reset();
            for (int i = 0; i < backlog + polls; i++) {
                state.put(key(i), Bytes.EMPTY);
                if (i >= backlog) {
                    state.scan(range, (first, value) -> !state.remove(first));
                }
            }
            assertThat(counters.getPerfContext().getInternalDeleteSkippedCount())
                    .isBetween(1L, 100L * polls);
        }
        assertThat(state.count(range)).isEqualTo(backlog);
    }

    @Test
    void presentAndFrozenScansAgreeWithTheHeap() throws IOException {
        Random random = new Random(1);
        MerkleState heap = new MerkleState();
        heap.becomeTree();
        List<View> frozen = List.of(heap.freeze(), state.freeze());
        for (int round = 1; round <= 200; round++) {
            int from = random.nextInt(600);
            boolean puts = random.nextBoolean();
            int length = random.nextInt(puts && random.nextBoolean() ? 3 : 400);
            for (KeyedState each : List.of(heap, state)) {
                for (int i = from; i < from + length; i++) {
                    if (puts) {
                        each.put(key(i), key(round));
                    } else {
                        each.remove(key(i));
                    }
                }
            }
            state.commit();
            for (int scan = 0; scan < 3; scan++) {
                KeyRange range = KeyRange.all().limit(1 + random.nextInt(20));
                range = random.nextBoolean() ? range.from(key(random.nextInt(1_000))) : range;
                range = random.nextBoolean() ? range.before(key(random.nextInt(1_000))) : range;
                range = random.nextBoolean() ? range.reversed() : range;
                assertThat(entries(state, range)).isEqualTo(entries(heap, range));
                assertThat(entries(frozen.get(1), range)).isEqualTo(entries(frozen.get(0), range));
            }
            if (round % 10 == 0) {
                frozen = List.of(heap.freeze(), state.freeze());
            }
            if (round % 80 == 0) {
                store.save(Integer.toString(round));
            }
        }
    }

    private static List<Bytes> entries(View view, KeyRange range) {
        List<Bytes> seen = new ArrayList<>();
        view.scan(range, (key, value) -> seen.add(Bytes.concat(key, value)));
        return seen;
    }
}
