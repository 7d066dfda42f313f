package io.concordat.engine.internal.group.prepare;

import io.concordat.api.KeyRange;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.FrozenState;
import io.concordat.engine.internal.state.store.StoreDatabase;
import io.concordat.engine.internal.state.store.StoreState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a group's indexes that the switch must add or remove. Those of a machine with a store may exceed the
 * heap, so they go to a database that is thrown away. Not thread-safe. Failures of that database are thrown as {@link
 * UncheckedIOException}.
 */
final class EntryEdits {
    private static final int BUFFER_BYTES = 1 << 20;
    private static final int TAKEN_AT_ONCE = 1_000;
    private static final Bytes REMOVAL = Bytes.wrap(new byte[] {0});
    private static final Bytes ADDITION = Bytes.wrap(new byte[] {1});

    private final @Nullable StoreState store;
    /** By the number of the index, u32, and the entry. An empty value hides an edit in {@link #spilled}. */
    private final NavigableMap<Bytes, Bytes> buffer = new TreeMap<>();
    /** By index, the last key that {@link #take} has read from {@link #spilled}. */
    private final Map<Integer, Bytes> taken = new TreeMap<>();

    private @Nullable StoreDatabase spilled;
    private long bufferedBytes;
    private long addedBytes;

    /** {@code row} is null for an entry that is removed. */
    record Edit(@Nullable Bytes row) {}

    EntryEdits(@Nullable StoreState store) {
        this.store = store;
    }

    private static Bytes key(int index, Bytes entry) {
        return new ByteWriter(Integer.BYTES + entry.length())
                .u32(index)
                .raw(entry)
                .toBytes();
    }

    @Nullable
    Edit get(int index, Bytes entry) {
        Bytes key = key(index, entry);
        Bytes value = buffer.get(key);
        try {
            value = value == null && spilled != null ? spilled.get(key) : value;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return value == null || value.isEmpty() ? null : new Edit(rowIn(value));
    }

    private static @Nullable Bytes rowIn(Bytes value) {
        return value.get(0) == REMOVAL.get(0) ? null : value.slice(1, value.length() - 1);
    }

    /**
     * @param scope what precedes the entries of this index in the state
     * @param before what {@link #get} has returned
     */
    void replace(int index, Bytes scope, Bytes entry, @Nullable Edit before, @Nullable Edit after) {
        if (Objects.equals(before, after)) {
            return;
        }
        Bytes whole = Bytes.concat(scope, entry);
        addedBytes += heapBytes(whole, after) - heapBytes(whole, before);
        Bytes key = key(index, entry);
        if (after == null && spilled == null) {
            buffer.remove(key);
            return;
        }
        Bytes value = after == null ? Bytes.EMPTY : after.row == null ? REMOVAL : Bytes.concat(ADDITION, after.row);
        buffer.put(key, value);
        bufferedBytes += FrozenState.ENTRY_OVERHEAD + key.length() + value.length();
    }

    private static long heapBytes(Bytes entry, @Nullable Edit edit) {
        Bytes row = edit == null ? null : edit.row;
        return row == null ? 0 : (long) FrozenState.overheadOf(entry, row) + entry.length() + row.length();
    }

    /** What the added entries take in the heap. */
    long addedBytes() {
        return addedBytes;
    }

    void spillIfFull() throws IOException {
        if (bufferedBytes > BUFFER_BYTES) {
            spill();
        }
    }

    private void spill() throws IOException {
        if (store != null) {
            spilled = spilled == null ? store.openScratch() : spilled;
            Map<Bytes, @Nullable Bytes> changes = new LinkedHashMap<>();
            buffer.forEach((key, value) -> changes.put(key, value.isEmpty() ? null : value));
            spilled.write(changes);
            buffer.clear();
        }
        bufferedBytes = 0;
    }

    /** As {@link PreparedIndexes#take}. What is taken from the heap is freed, because the state grows meanwhile. */
    Map<Bytes, @Nullable Bytes> take(int index) throws IOException {
        KeyRange range = KeyRange.prefix(key(index, Bytes.EMPTY));
        List<Map.Entry<Bytes, Bytes>> page = new ArrayList<>();
        StoreDatabase database = spilled;
        if (database == null) {
            var rest = buffer.subMap(range.start(), Objects.requireNonNull(range.end()))
                    .entrySet()
                    .iterator();
            while (rest.hasNext() && page.size() < TAKEN_AT_ONCE) {
                page.add(Map.Entry.copyOf(rest.next()));
                rest.remove();
            }
        } else {
            if (!buffer.isEmpty()) {
                spill();
            }
            Bytes last = taken.get(index);
            page = database.page(last == null ? range : range.after(last));
        }
        Map<Bytes, @Nullable Bytes> edits = new LinkedHashMap<>();
        for (Map.Entry<Bytes, Bytes> edit : page) {
            Bytes key = edit.getKey();
            edits.put(key.slice(Integer.BYTES, key.length() - Integer.BYTES), rowIn(edit.getValue()));
            taken.put(index, key);
        }
        return edits;
    }

    void clear() {
        buffer.clear();
        bufferedBytes = 0;
        addedBytes = 0;
        if (spilled != null) {
            spilled.close();
            spilled = null;
        }
    }
}
