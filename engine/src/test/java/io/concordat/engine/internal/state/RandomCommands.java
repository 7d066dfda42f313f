package io.concordat.engine.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.KeyRange;
import io.concordat.api.View;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Runs seeded commands on a state and on a sorted map, and compares every result. */
final class RandomCommands {
    private final MerkleState state = new MerkleState();
    private final Random random;
    private final Consumer<Runnable> caller;
    private final int seed;
    private final int keys;
    private TreeMap<Bytes, Bytes> model = new TreeMap<>();
    private int lastKey;
    private int jumpsOneIn = 1;
    private int removalsInTen;

    /** @param caller makes the calls of the state that may be repeated after an Error */
    RandomCommands(int seed, Consumer<Runnable> caller) {
        this.seed = seed;
        this.caller = caller;
        this.random = new Random(seed);
        this.keys = oneOf(20, 300, 3_000);
        // A tree that is made from buckets may have nodes of any width at its right edge.
        for (int i = oneOf(0, 13, 148, 181, 1_732); i > 0; i--) {
            state.put(key(i), key(i));
            model.put(key(i), key(i));
        }
        state.becomeTree();
        state.writable(false);
    }

    /** Returns a hash of all that members must agree on after the batch. */
    Hash batch(int mostCommands) {
        jumpsOneIn = oneOf(1, 10, 1_000);
        removalsInTen = oneOf(0, 2, 5, 9);
        boolean freezes = random.nextInt(3) == 0;
        state.writable(true);
        for (int left = 1 + random.nextInt(mostCommands); left > 0; left--) {
            command(freezes);
        }
        state.writable(false);
        assertScan(state, KeyRange.all(), model, key -> {});
        return Hash.of(new ByteWriter(64)
                .raw(state.root().bytes())
                .u32(state.fingerprint())
                .u64(state.bytes())
                .u64(state.flatBytes())
                .toBytes());
    }

    private void command(boolean freezes) {
        state.mark();
        TreeMap<Bytes, Bytes> beforeFailure = random.nextInt(4) == 0 ? new TreeMap<>(model) : null;
        for (int left = oneOf(1, 6, 30); left > 0; left--) {
            switch (random.nextInt(freezes ? 16 : 15)) {
                case 0 -> count(range());
                case 1 -> assertScan(state, range().limit(oneOf(0, 1, 60)), model, key -> {});
                case 2 -> assertScan(state, range().limit(oneOf(1, 2, 8)), model, this::writeAsVisitor);
                case 15 -> freeze();
                default -> write(key());
            }
        }
        if (beforeFailure != null) {
            state.undo();
            model = beforeFailure;
        }
    }

    private void write(Bytes key) {
        assertThat(state.get(key)).isEqualTo(model.get(key));
        if (random.nextInt(10) < removalsInTen) {
            assertThat(state.remove(key)).isEqualTo(model.remove(key) != null);
        } else {
            Bytes value = Bytes.utf8(Integer.toString(random.nextInt(3)).repeat(oneOf(0, 8, 250)));
            caller.accept(() -> state.put(key, value));
            model.put(key, value);
        }
    }

    private void writeAsVisitor(Bytes visited) {
        write(random.nextBoolean() ? visited : key());
        assertScan(state, range().limit(1), model, key -> {});
    }

    private void count(KeyRange range) {
        long[] counted = {0};
        caller.accept(() -> counted[0] = state.count(range));
        assertThat(counted[0]).isEqualTo(within(range, model).size());
    }

    private void freeze() {
        caller.accept(state::freeze);
        FrozenState view = state.freeze();
        TreeMap<Bytes, Bytes> frozen = new TreeMap<>(model);
        Bytes key = key();
        write(key);
        count(range());
        assertScan(view, KeyRange.all().from(key).limit(20), frozen, visited -> {});
        if (random.nextBoolean()) {
            assertThat(state.revertTo(view)).isEqualTo(!Objects.equals(frozen.get(key), model.get(key)));
            model = frozen;
        }
    }

    private static void assertScan(
            View view, KeyRange range, NavigableMap<Bytes, Bytes> content, Consumer<Bytes> visitor) {
        List<Map.Entry<Bytes, Bytes>> expected = new ArrayList<>();
        for (Map.Entry<Bytes, Bytes> entry : within(range, content).entrySet()) {
            if (expected.size() == range.limit()) {
                break;
            }
            expected.add(Map.Entry.copyOf(entry));
        }
        List<Map.Entry<Bytes, Bytes>> seen = new ArrayList<>();
        view.scan(range, (key, value) -> {
            visitor.accept(key);
            return seen.add(Map.entry(key, value));
        });
        assertThat(seen).isEqualTo(expected);
    }

    private static NavigableMap<Bytes, Bytes> within(KeyRange range, NavigableMap<Bytes, Bytes> content) {
        NavigableMap<Bytes, Bytes> part = content.tailMap(range.start(), true);
        Bytes end = range.end();
        if (end != null) {
            part = end.compareTo(range.start()) <= 0 ? new TreeMap<>() : part.headMap(end, false);
        }
        return range.isReversed() ? part.descendingMap() : part;
    }

    private KeyRange range() {
        Bytes key = key();
        KeyRange range = KeyRange.prefix(key.slice(0, random.nextInt(key.length() + 1)));
        range = random.nextBoolean() ? range : range.from(key());
        range = random.nextBoolean() ? range : range.before(key());
        return random.nextBoolean() ? range : range.reversed();
    }

    private Bytes key() {
        int step = random.nextInt(jumpsOneIn) == 0 ? random.nextInt(keys) : oneOf(1, 1, 1, 2, 0, -1);
        lastKey = Math.floorMod(lastKey + step, keys);
        return key(lastKey);
    }

    private Bytes key(int number) {
        return switch (seed % 4) {
            case 0 -> new ByteWriter(4).u32(number).toBytes();
            case 1 -> Bytes.utf8("map/" + number / 700 + "x".repeat(number / 700 * 70) + (100_000 + number));
            case 2 -> Bytes.utf8("abc".repeat(number % 3) + Long.toHexString(number * 0x9E3779B97F4A7C15L));
            // The empty key, keys that are prefixes of others, and the bytes 0 and 255.
            default ->
                Bytes.fromHex(Integer.toBinaryString(number + 1)
                        .substring(1)
                        .replace("0", "00")
                        .replace("1", "ff"));
        };
    }

    private int oneOf(int... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
