package io.concordat.api;

import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The indexes of one map. All objects that a machine makes for that map share it, so none of them bypasses an index.
 */
final class MapIndexes {
    private final SortedMap<String, StoredIndex<?, ?>> byName = new TreeMap<>();

    /** A stored value, which is decoded once for all indexes that have the same codec. */
    static final class Decoded {
        private @Nullable MapRows<?, ?> by;
        private @Nullable Object value;

        @SuppressWarnings({"unchecked", "ReferenceEquality", "NullAway"}) // That very map has decoded it.
        <V> V by(MapRows<?, V> map, Bytes row, Bytes stored) {
            if (by != map) {
                value = map.decodeForIndex(row, stored);
                by = map;
            }
            return (V) value;
        }
    }

    /** {@code before} and {@code after} are null where the row does not exist. */
    record RowChange(
            Bytes row, @Nullable Bytes before, @Nullable Bytes after, Decoded decodedBefore, Decoded decodedAfter) {}

    void add(StoredIndex<?, ?> index) {
        StoredIndex<?, ?> earlier = byName.put(index.shortName(), index);
        // A subclass may make an index again, and the object that its superclass holds then reads the new one.
        if (earlier != null && !earlier.keys().equals(index.keys())) {
            throw new IllegalArgumentException(index.name() + " exists already with other keys; give one another name");
        }
    }

    /** Call it before the row is written. If it throws, it has written nothing. */
    void change(KeyedState rows, Bytes row, @Nullable Bytes after) {
        if (byName.isEmpty()) {
            return;
        }
        Bytes before = rows.get(row);
        if (!Objects.equals(before, after)) {
            RowChange change = new RowChange(row, before, after, new Decoded(), new Decoded());
            List<Runnable> writes = new ArrayList<>(byName.size());
            byName.values().forEach(index -> writes.add(index.prepare(change)));
            writes.forEach(Runnable::run);
        }
    }
}
