package io.concordat.engine.internal.execution;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Bounds what the groups of a node remember of their recent requests. The oldest entry of the node goes first, so a
 * busy group gets the room that idle ones no longer need. Thread-safe.
 */
public final class RecentEntries {
    static final int OF_A_TABLE = 4_096;
    static final int OF_THE_NODE = 4 * OF_A_TABLE;

    private final Set<Place> oldestFirst = new LinkedHashSet<>();

    private record Place(Table<?, ?> table, Object key) {}

    public <K, V> Table<K, V> newTable() {
        return new Table<>();
    }

    /** A map that forgets the entries that were put longest ago. */
    public final class Table<K, V> {
        private Map<Object, V> entries = new LinkedHashMap<>();

        public void put(K key, V value) {
            synchronized (oldestFirst) {
                remove(key);
                entries.put(key, value);
                oldestFirst.add(new Place(this, key));
                if (entries.size() > OF_A_TABLE) {
                    remove(entries.keySet().iterator().next());
                } else if (oldestFirst.size() > OF_THE_NODE) {
                    Place oldest = oldestFirst.iterator().next();
                    oldest.table().remove(oldest.key());
                }
            }
        }

        public V getOrDefault(K key, V absent) {
            synchronized (oldestFirst) {
                return entries.getOrDefault(key, absent);
            }
        }

        @Nullable
        V remove(Object key) {
            synchronized (oldestFirst) {
                V value = entries.remove(key);
                if (value != null) {
                    oldestFirst.remove(new Place(this, key));
                    // An emptied map would keep its array.
                    entries = entries.isEmpty() ? new LinkedHashMap<>() : entries;
                }
                return value;
            }
        }

        /** Oldest first. */
        List<V> values() {
            synchronized (oldestFirst) {
                return List.copyOf(entries.values());
            }
        }
    }
}
