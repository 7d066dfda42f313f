package io.concordat.api.internal.index;

import io.concordat.api.KeyRange;
import io.concordat.api.View;
import io.concordat.api.internal.RangeEnd;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The entries of an index as its rows give them, in the heap. It serves the few reads that come before the engine has
 * completed the stored entries for this version, such as those of {@code open}.
 */
final class ComputedEntries implements View {
    private final NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
    private final Set<Bytes> changed = new TreeSet<>();
    private final StoredIndex<?, ?> index;

    ComputedEntries(StoredIndex<?, ?> index) {
        this.index = index;
        index.map.state.scan(KeyRange.all(), (row, stored) -> {
            add(row, stored);
            return true;
        });
    }

    private void add(Bytes row, Bytes stored) {
        Bytes entry = index.entryFor(row, stored, new MapIndexes.Decoded());
        Bytes rival = entry == null ? null : entries.putIfAbsent(entry, row);
        if (rival != null) {
            throw index.duplicate(row, rival);
        }
    }

    /** A write to this row is about to be tried. {@code before} is null if it does not exist. */
    void mayChange(Bytes row, @Nullable Bytes before) {
        if (changed.add(row) && before != null) {
            Bytes old = index.entryFor(row, before, new MapIndexes.Decoded());
            if (old != null) {
                entries.remove(old);
            }
        }
    }

    /** Takes in the rows that were written since the last call. */
    ComputedEntries refreshed() {
        for (Iterator<Bytes> rows = changed.iterator(); rows.hasNext(); rows.remove()) {
            Bytes row = rows.next();
            Bytes stored = index.map.state.get(row);
            if (stored != null) {
                add(row, stored);
            }
        }
        return this;
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        return entries.get(key);
    }

    @Override
    public void scan(Bytes prefix, Bytes from, Visitor visitor) {
        scan(KeyRange.prefix(prefix).from(from), visitor);
    }

    @Override
    public void scan(KeyRange range, Visitor visitor) {
        Bytes end = range.end();
        if (!RangeEnd.isAbove(range, range.start())) {
            return;
        }
        NavigableMap<Bytes, Bytes> part =
                end == null ? entries.tailMap(range.start(), true) : entries.subMap(range.start(), true, end, false);
        // A copy, because the visitor may write.
        List<Map.Entry<Bytes, Bytes>> found = new ArrayList<>();
        for (Map.Entry<Bytes, Bytes> entry : (range.isReversed() ? part.descendingMap() : part).entrySet()) {
            if (found.size() >= range.limit()) {
                break;
            }
            found.add(Map.entry(entry.getKey(), entry.getValue()));
        }
        for (Map.Entry<Bytes, Bytes> entry : found) {
            if (!visitor.visit(entry.getKey(), entry.getValue())) {
                return;
            }
        }
    }
}
