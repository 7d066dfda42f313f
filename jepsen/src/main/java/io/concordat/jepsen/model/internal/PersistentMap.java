package io.concordat.jepsen.model.internal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map for the states of a search. A history of transactions has thousands of keys, and a step changes
 * few of them, so a change copies one bucket and the two small tables above it.
 */
public final class PersistentMap<V> {
    private static final int WIDTH = 32;

    private final List<List<Map<Object, V>>> tables;
    private final int hash;

    private PersistentMap(List<List<Map<Object, V>>> tables, int hash) {
        this.tables = tables;
        this.hash = hash;
    }

    public static <V> PersistentMap<V> empty() {
        return new PersistentMap<>(Collections.nCopies(WIDTH, Collections.nCopies(WIDTH, Map.<Object, V>of())), 0);
    }

    public @Nullable V get(Object key) {
        int slot = slot(key);
        return tables.get(slot / WIDTH).get(slot % WIDTH).get(key);
    }

    /** A value of null removes the key. */
    public PersistentMap<V> with(Object key, @Nullable V value) {
        int slot = slot(key);
        List<List<Map<Object, V>>> top = new ArrayList<>(tables);
        List<Map<Object, V>> table = new ArrayList<>(top.get(slot / WIDTH));
        Map<Object, V> bucket = new HashMap<>(table.get(slot % WIDTH));
        V old = value == null ? bucket.remove(key) : bucket.put(key, value);
        table.set(slot % WIDTH, Map.copyOf(bucket));
        top.set(slot / WIDTH, table);
        return new PersistentMap<>(top, hash - hash(key, old) + hash(key, value));
    }

    private static int slot(Object key) {
        return Math.floorMod(key.hashCode(), WIDTH * WIDTH);
    }

    private static int hash(Object key, @Nullable Object value) {
        int mixed = value == null ? 0 : Objects.hash(key, value) * 0x9E3779B9;
        return mixed ^ (mixed >>> 15);
    }

    /** A copy of the entries, in no particular order. */
    public Map<Object, V> toMap() {
        Map<Object, V> all = new HashMap<>();
        tables.forEach(table -> table.forEach(all::putAll));
        return all;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PersistentMap<?> that && hash == that.hash && tables.equals(that.tables);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
