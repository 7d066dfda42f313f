package io.concordat.storage.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.StoreDigest;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.store.StoreState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Reads that a store answers without RocksDB. */
class AvoidedReadsTest {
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

    private static Bytes key(int map, int number) {
        return new ByteWriter(5).u8(map).u32(number).toBytes();
    }

    @Test
    void balancesAndAppendedKeysAreRarelyRead() throws RocksDBException {
        int rounds = 10_000;
        // The counters belong to the thread, so any database shows them.
        try (RocksDB counters = RocksDB.open(home.resolve("counters").toString())) {
            counters.setPerfLevel(PerfLevel.ENABLE_COUNT);
            counters.getPerfContext().reset();
            for (int i = 0; i < rounds; i++) {
                state.put(key(1, i), Bytes.EMPTY);
                state.put(key(2, i % 100), key(0, i));
                state.commit();
            }

            assertThat(counters.getPerfContext().getFromMemtableCount()).isBetween(1L, rounds / 4L);
        }
    }

    @Test
    void valuesAndTheDigestFollowRandomWrites() {
        Random random = new Random(1);
        Map<Bytes, Bytes> expected = new HashMap<>();
        for (int i = 0; i < 30_000; i++) {
            Bytes key = key(random.nextInt(3), random.nextBoolean() ? i : i - random.nextInt(1 + Math.min(i, 900)));
            assertThat(state.get(key)).isEqualTo(expected.get(key));
            if (random.nextInt(4) == 0) {
                expected.remove(key);
                state.remove(key);
            } else {
                expected.put(key, Bytes.wrap(new byte[random.nextInt(300)]));
                state.put(key, expected.get(key));
            }
            if (random.nextInt(200) == 0) {
                state.commit();
            }
        }

        StoreDigest digest = new StoreDigest();
        expected.forEach(digest::add);
        assertThat(state.summary().digest()).isEqualTo(digest.hash());
    }

    @Test
    void aCheckpointBringsBackItsOwnValues() throws IOException {
        state.put(key(1, 1), Bytes.utf8("saved"));
        state.commit();
        store.save("1");
        state.put(key(1, 1), Bytes.utf8("later"));
        state.commit();

        store.revert("1");

        assertThat(state.get(key(1, 1))).isEqualTo(Bytes.utf8("saved"));
    }

    @Test
    void hundredsOfStoresShareAFullCacheWithoutAStaleOrForeignValue() {
        Random random = new Random(1);
        ValueCache cache = new ValueCache(32 << 10);
        Map<Bytes, Bytes> stored = new HashMap<>();
        int hits = 0;
        for (int i = 0; i < 100_000; i++) {
            int database = random.nextInt(300);
            int map = random.nextInt(3);
            Bytes value = stored.get(key(map, database));
            Bytes cached = cache.get(database, key(map, 0));
            if (cached != null) {
                assertThat(cached).isEqualTo(value);
                hits++;
            }
            if (value != null) {
                cache.add(database, key(map, 0), value);
            }
            byte[] next = new byte[random.nextInt(260)];
            random.nextBytes(next);
            value = random.nextInt(9) == 0 ? null : Bytes.wrap(next);
            stored.put(key(map, database), value);
            cache.update(database, key(map, 0), value);
        }
        assertThat(hits).isBetween(5_000, 50_000);
    }
}
