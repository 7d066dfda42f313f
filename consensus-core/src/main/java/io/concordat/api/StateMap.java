package io.concordat.api;

import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A map from names to values in the keyed state. Snapshots, state hashes and rollback work without further code.
 * Several maps with different names can share one state. Use it only on the thread that calls the machine; other
 * threads open their own on {@link KeyedState#readOnly}. For keys of other types, see {@link #sorted}.
 */
public final class StateMap<V> {
    private final SortedStateMap<String, V> map;

    /** {@code name} must be the same in every version of the machine. */
    public StateMap(KeyedState state, String name, Codec<V> codec) {
        this.map = new SortedStateMap<>(state, name, Codec.UTF8, codec);
    }

    /**
     * A map whose keys are values such as numbers or records, and sort as those values do. Its {@code name} must differ
     * from that of every other map in the state, and be the same in every version of the machine.
     */
    public static <K, V> SortedStateMap<K, V> sorted(KeyedState state, String name, KeyCodec<K> keys, Codec<V> values) {
        return new SortedStateMap<>(state, name, keys, values);
    }

    /** As {@link SortedStateMap#index}. */
    public <I> Index<I, V> index(String name, KeyCodec<I> keys, Function<V, @Nullable I> keyOf) {
        return map.index(name, keys, keyOf);
    }

    /** As {@link SortedStateMap#uniqueIndex}. */
    public <I> Index<I, V> uniqueIndex(String name, KeyCodec<I> keys, Function<V, @Nullable I> keyOf) {
        return map.uniqueIndex(name, keys, keyOf);
    }

    /** As {@link SortedStateMap#rows}. */
    public Rows<String, V> rows() {
        return map.rows();
    }

    public @Nullable V get(String key) {
        return map.get(key);
    }

    public V getOrDefault(String key, V other) {
        return map.getOrDefault(key, other);
    }

    public void put(String key, V value) {
        map.put(key, value);
    }

    /** Returns whether the key existed. */
    public boolean remove(String key) {
        return map.remove(key);
    }

    /** Visits keys that start with {@code prefix} in the order of their UTF-8 bytes. */
    public void forEach(String prefix, BiConsumer<String, V> visitor) {
        forEach(KeyRange.prefix(prefix), visitor);
    }

    /** Visits the keys of the range. The visitor may write to the map; the visit does not see that. */
    public void forEach(KeyRange range, BiConsumer<String, V> visitor) {
        map.forEach(range, visitor);
    }

    /** A copy of the entries of the range, in its order. */
    public List<Map.Entry<String, V>> entries(KeyRange range) {
        return map.entries(range);
    }

    /** The first entry of the range; null if it has none. */
    public Map.@Nullable Entry<String, V> first(KeyRange range) {
        return map.first(range);
    }

    /** How many keys the range has. No value is decoded. */
    public long count(KeyRange range) {
        return map.count(range);
    }
}
