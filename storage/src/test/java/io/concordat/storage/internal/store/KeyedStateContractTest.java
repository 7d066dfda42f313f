package io.concordat.storage.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.StoreDigest;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.engine.internal.state.store.StoreState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state in the heap and the state in a store give equal answers to the same random calls. */
class KeyedStateContractTest {
    private static final byte[] LETTERS = {0, 1, 'a', (byte) 0x80, (byte) 0xff};

    private final Random random = new Random(1);

    private Bytes key(int longest) {
        byte[] key = new byte[random.nextInt(longest + 1)];
        for (int i = 0; i < key.length; i++) {
            key[i] = LETTERS[random.nextInt(LETTERS.length)];
        }
        return Bytes.wrap(key);
    }

    private KeyRange range() {
        KeyRange range = KeyRange.prefix(key(1));
        range = random.nextBoolean() ? range.from(key(2)) : range;
        range = random.nextBoolean() ? range.before(key(2)) : range;
        range = random.nextBoolean() ? range.limit(random.nextInt(20)) : range;
        return random.nextBoolean() ? range.reversed() : range;
    }

    private Function<View, Object> read() {
        Bytes key = key(3);
        Bytes prefix = key(1);
        KeyRange range = range();
        return view -> {
            List<Object> seen = new ArrayList<>(Arrays.asList(view.get(key), view.count(range), view.first(range)));
            view.scan(range, (found, value) -> seen.add(List.of(found, value)));
            view.scan(prefix, key, (found, value) -> seen.add(found) && seen.size() < 30);
            return seen;
        };
    }

    private Function<KeyedState, Object> call() {
        Bytes key = key(3);
        Bytes value = key(2);
        KeyRange range = range();
        return switch (random.nextInt(10)) {
            case 0 -> read()::apply;
            case 1, 2 -> state -> state.remove(key);
            case 3 ->
                state -> {
                    List<Bytes> seen = new ArrayList<>();
                    state.scan(range, (found, old) -> {
                        state.put(key, found);
                        return seen.add(old);
                    });
                    return seen;
                };
            default ->
                state -> {
                    Bytes before = state.get(key);
                    state.put(key, value);
                    return Arrays.asList(before, state.get(key));
                };
        };
    }

    @Test
    void readsWritesScopesFrozenViewsAndRollbacksAgree(@TempDir Path home) throws IOException {
        MerkleState heap = new MerkleState();
        heap.becomeTree();
        try (StoreDirectory store = new StoreDirectory(home)) {
            StoreState stored = StoreState.of(store);
            stored.checkWritesWith(() -> {});
            List<View> frozen = List.of(heap.freeze(), stored.freeze());
            for (int command = 0; command < 500; command++) {
                heap.mark();
                long mark = stored.position();
                Bytes scope = key(1);
                for (int i = 0; i < 6; i++) {
                    Function<KeyedState, Object> call = call();
                    assertThat(call.apply(stored.scoped(scope))).isEqualTo(call.apply(heap.scoped(scope)));
                }
                if (random.nextInt(20) == 0) {
                    frozen = List.of(
                            heap.scoped(scope).freeze(), stored.scoped(scope).freeze());
                }
                if (random.nextInt(3) == 0) {
                    heap.undo();
                    stored.undoTo(mark);
                } else if (random.nextInt(3) == 0) {
                    stored.commit();
                }
                Function<View, Object> read = read();
                assertThat(read.apply(frozen.get(1))).isEqualTo(read.apply(frozen.get(0)));
            }
            StoreDigest digest = new StoreDigest();
            heap.scan(KeyRange.all(), (key, value) -> {
                digest.add(key, value);
                return true;
            });
            assertThat(store.summary().digest()).isEqualTo(digest.hash());
        }
    }
}
