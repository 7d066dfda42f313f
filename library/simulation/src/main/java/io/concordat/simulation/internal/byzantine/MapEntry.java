package io.concordat.simulation.internal.byzantine;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A map is attacked as a list of these, in the order of its keys, so that a seed always chooses the same entry. */
record MapEntry(Object key, Object value) {
    static List<MapEntry> of(Map<?, ?> map) {
        return new TreeMap<Object, Object>(map)
                .entrySet().stream()
                        .map(entry -> new MapEntry(entry.getKey(), entry.getValue()))
                        .toList();
    }

    /** Null if {@code entries} come from a map with other types than {@code like}. */
    static @Nullable SortedMap<Object, Object> toMap(List<?> entries, Map<?, ?> like) {
        TreeMap<Object, Object> map = new TreeMap<>();
        for (Object element : entries) {
            MapEntry entry = (MapEntry) element;
            if (like.isEmpty()
                    || type(entry.key) != type(like.keySet().iterator().next())
                    || type(entry.value) != type(like.values().iterator().next())) {
                return null;
            }
            map.put(entry.key, entry.value);
        }
        return map;
    }

    private static Class<?> type(Object value) {
        return value instanceof List ? List.class : value.getClass();
    }
}
