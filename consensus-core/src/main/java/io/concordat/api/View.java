package io.concordat.api;

import io.concordat.api.internal.RangeEnd;
import io.concordat.bytes.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads keyed state. From engine revision 3 on, finding the beginning of a range and counting it cost about as much as
 * {@link #get}. Before, a count and a reversed range read all keys between the bounds.
 */
public interface View extends AutoCloseable {
    @Nullable
    Bytes get(Bytes key);

    /** Visits the keys with this prefix that are at least {@code from}, in order, until the visitor returns false. */
    void scan(Bytes prefix, Bytes from, Visitor visitor);

    /** Visits the keys of the range until the visitor returns false. The scan does not see what the visitor writes. */
    default void scan(KeyRange range, Visitor visitor) {
        if (range.limit() == 0) {
            return;
        }
        if (!range.isReversed()) {
            long[] left = {range.limit()};
            scan(
                    range.commonPrefix(),
                    range.start(),
                    (key, value) -> RangeEnd.isAbove(range, key) && visitor.visit(key, value) && --left[0] > 0);
            return;
        }
        Deque<Map.Entry<Bytes, Bytes>> last = new ArrayDeque<>();
        scan(range.commonPrefix(), range.start(), (key, value) -> {
            if (RangeEnd.isAbove(range, key)) {
                last.addFirst(Map.entry(key, value));
            }
            if (last.size() > range.limit()) {
                last.removeLast();
            }
            return RangeEnd.isAbove(range, key);
        });
        for (Map.Entry<Bytes, Bytes> entry : last) {
            if (!visitor.visit(entry.getKey(), entry.getValue())) {
                return;
            }
        }
    }

    /** The entry that a scan of the range visits first; null if there is none. */
    default Map.@Nullable Entry<Bytes, Bytes> first(KeyRange range) {
        List<Map.Entry<Bytes, Bytes>> found = new ArrayList<>(1);
        scan(range.limit(1), (key, value) -> found.add(Map.entry(key, value)));
        return found.isEmpty() ? null : found.get(0);
    }

    /** How many keys a scan of the range visits. */
    default long count(KeyRange range) {
        long[] count = {0};
        scan(range.isReversed() ? range.reversed() : range, (key, value) -> ++count[0] > 0);
        return count[0];
    }

    /**
     * Releases a frozen view of a {@link KeyedStore}, so that the store can free the data that only this view shows.
     * Reads that have begun finish, and later ones throw {@link IllegalStateException}. It may be repeated, on any
     * thread. It has no effect on a view of the heap, or on a {@link KeyedState} itself.
     */
    @Override
    default void close() {}

    interface Visitor {
        /** Returns whether to continue. */
        boolean visit(Bytes key, Bytes value);
    }
}
