package io.concordat.api.internal.index;

import io.concordat.api.KeyedState;
import io.concordat.api.internal.OldRevisionCall;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.rows.MapRows;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The indexes of one map. All objects that a machine makes for that map share it, so none of them bypasses an index.
 */
public final class MapIndexes {
    private final SortedMap<String, StoredIndex<?, ?>> byName = new TreeMap<>();

    private boolean hasWrittenInOpen;
    /** The earlier values of the rows that the running {@code open} has written; null if no index needs them. */
    private @Nullable SortedMap<Bytes, Optional<Bytes>> beforeOpen;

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

    public void add(StoredIndex<?, ?> index) {
        StoredIndex<?, ?> earlier = byName.put(index.shortName(), index);
        // A subclass may make an index again, and the object that its superclass holds then reads the new one.
        if (earlier != null && !earlier.keys().equals(index.keys())) {
            throw new IllegalArgumentException(index.name() + " exists already with other keys; give one another name");
        }
        // An index without a stored progress is still to be built, from the rows as they are after open.
        if (beforeOpen != null && index.progress() != null) {
            beforeOpen.forEach((row, before) -> catchUp(index, row, before));
        }
    }

    /** Gives an index the write that {@code open} has made before it declared that index. */
    private static void catchUp(StoredIndex<?, ?> index, Bytes row, Optional<Bytes> before) {
        Bytes after = index.map.state.get(row);
        if (!Objects.equals(before.orElse(null), after)) {
            RowWrite write = new RowWrite();
            write.add(index.edits(new RowChange(row, before.orElse(null), after, new Decoded(), new Decoded()), true));
            write.make(null);
        }
    }

    /**
     * Call it before each write in {@code open}, which may declare an index of this map later.
     *
     * @param isIndexed whether the state has an index of this map
     */
    public void noteWriteInOpen(OpenCall opening, KeyedState rows, Bytes row, BooleanSupplier isIndexed) {
        if (!hasWrittenInOpen) {
            hasWrittenInOpen = true;
            if (!OldRevisionCall.isBefore(Revisions.EXACT_INDEXES) && isIndexed.getAsBoolean()) {
                beforeOpen = new TreeMap<>();
            }
            opening.afterwards(() -> {
                hasWrittenInOpen = false;
                beforeOpen = null;
            });
        }
        if (beforeOpen != null && !beforeOpen.containsKey(row)) {
            beforeOpen.put(Bytes.wrap(row.toArray()), Optional.ofNullable(rows.get(row)));
        }
    }

    /**
     * Writes a row with all its entries, or throws and writes nothing.
     *
     * @param after null to remove the row
     * @return for a removal, whether the row existed
     */
    public boolean write(KeyedState rows, Bytes row, @Nullable Bytes after) {
        Bytes before = byName.isEmpty() ? after : rows.get(row);
        if (Objects.equals(before, after)) {
            if (after == null) {
                return rows.remove(row);
            }
            rows.put(row, after);
            return false;
        }
        boolean exact = !OpenCall.isBefore(Revisions.EXACT_INDEXES, rows);
        RowChange change = new RowChange(row, before, after, new Decoded(), new Decoded());
        RowWrite write = new RowWrite();
        byName.values().forEach(index -> write.add(index.edits(change, exact)));
        RowWrite.Edit ofRow = new RowWrite.Edit(rows, row, before, after);
        if (exact) {
            write.make(ofRow);
        } else {
            write.makeWithoutUndo(ofRow);
        }
        return before != null;
    }
}
