package io.concordat.engine.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.KeyRange;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The summaries in branches lead to every key and count exactly, also in views that later batches have replaced. */
@NullMarked
class TreeBranchTest {
    /** A zero looks like the filling of a head, and the others differ in their sign. */
    private static final int[] LETTERS = {0, 0, 0, 1, 0x7f, 0x80, 0xff};

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void otherThreadsFindAndCountAllKeysOfEveryViewWhileTheTreeChanges(int seed) {
        Random random = new Random(seed);
        List<Bytes> keys = similarKeys(random);
        MerkleState state = new MerkleState();
        state.becomeTree();
        TreeMap<Bytes, Bytes> model = new TreeMap<>();
        List<Runnable> checks = new ArrayList<>();
        List<CompletableFuture<Void>> readers = new ArrayList<>();
        for (int batch = 0; batch < 60; batch++) {
            state.writable(true);
            // Whole runs come and go, so that branches gain and lose their first and last children.
            int from = random.nextInt(keys.size());
            int removalsInTen = random.nextInt(4) * 10 / 3;
            for (int i = random.nextInt(1 << random.nextInt(6, 12)); i >= 0; i--) {
                Bytes key = keys.get((from + i) % keys.size());
                if (random.nextInt(10) < removalsInTen) {
                    assertThat(state.remove(key)).isEqualTo(model.remove(key) != null);
                } else {
                    Bytes value = Bytes.utf8(Integer.toString(batch).repeat(random.nextBoolean() ? 1 : 200));
                    state.put(key, value);
                    model.put(key, value);
                }
            }
            state.writable(false);
            FrozenState view = state.freeze();
            TreeMap<Bytes, Bytes> content = new TreeMap<>(model);
            checks.add(() -> assertContent(view, content, keys));
            readers.add(CompletableFuture.runAsync(checks.get(batch)));
        }
        readers.forEach(CompletableFuture::join);
        checks.forEach(Runnable::run);
    }

    /** In their order. Each continues a part of an earlier one, so they share prefixes of all lengths. */
    private static List<Bytes> similarKeys(Random random) {
        List<Bytes> keys = new ArrayList<>(List.of(Bytes.EMPTY));
        while (keys.size() < 3_000) {
            Bytes earlier = keys.get(keys.size() - 1 - random.nextInt(Math.min(keys.size(), 200)));
            ByteWriter key =
                    new ByteWriter(64).raw(earlier.slice(0, Math.max(0, earlier.length() - random.nextInt(6))));
            for (int left = random.nextInt(8); left > 0; left--) {
                key.u8(LETTERS[random.nextInt(LETTERS.length)]);
            }
            keys.add(key.toBytes());
        }
        return List.copyOf(new TreeSet<>(keys));
    }

    private static void assertContent(FrozenState view, Map<Bytes, Bytes> content, List<Bytes> keys) {
        long below = 0;
        for (Bytes key : keys) {
            assertThat(view.get(key)).isEqualTo(content.get(key));
            assertThat(view.count(KeyRange.all().before(key))).isEqualTo(below);
            below += content.containsKey(key) ? 1 : 0;
        }
        assertThat(view.count(KeyRange.all())).isEqualTo(content.size());
    }
}
