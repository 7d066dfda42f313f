package io.concordat.machine.internal;

import io.concordat.api.KeyRange;
import io.concordat.api.View;
import io.concordat.api.View.Visitor;
import io.concordat.bytes.Bytes;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads a {@link MovingState}. Where an earlier version has left a key in both places, the store's is the newer. */
public record MergedView(Bytes scope, View heap, View voided, View store) implements View {
    @Override
    public @Nullable Bytes get(Bytes key) {
        Bytes stored = store.get(key);
        return stored != null && voided.get(key) == null ? stored : inHeap(key);
    }

    @Nullable
    Bytes inHeap(Bytes key) {
        Bytes value = heap.get(key);
        return value == null || isOwn(key) ? null : value;
    }

    /** The same bounds and direction. */
    public static KeyRange withoutLimit(KeyRange range) {
        Bytes end = range.end();
        KeyRange forward = (end == null ? KeyRange.all() : KeyRange.all().before(end)).from(range.start());
        return range.isReversed() ? forward.reversed() : forward;
    }

    private boolean isOwn(Bytes key) {
        return DiskMove.isOwn(Bytes.concat(scope, key));
    }

    @Override
    public void scan(Bytes prefix, Bytes from, Visitor visitor) {
        scan(KeyRange.prefix(prefix).from(from), visitor);
    }

    @Override
    public void scan(KeyRange range, Visitor visitor) {
        Merge merge = new Merge(range, visitor);
        store.scan(merge.bounds, (key, value) -> voided.get(key) != null || merge.stored(key, value));
        merge.heapUpTo(null);
    }

    @Override
    public void close() {
        store.close();
    }

    private final class Merge {
        /** Without the limit, which counts only visible entries. */
        final KeyRange bounds;

        private final Visitor visitor;
        private long left;
        private Map.@Nullable Entry<Bytes, Bytes> next;

        Merge(KeyRange range, Visitor visitor) {
            this.bounds = withoutLimit(range);
            this.visitor = visitor;
            this.left = range.limit();
            this.next = heap.first(bounds);
        }

        boolean stored(Bytes key, Bytes value) {
            heapUpTo(key);
            visit(key, value);
            return left > 0;
        }

        void heapUpTo(@Nullable Bytes stored) {
            while (next != null && left > 0) {
                Bytes key = next.getKey();
                int order = stored == null ? -1 : bounds.isReversed() ? stored.compareTo(key) : key.compareTo(stored);
                if (order > 0) {
                    return;
                }
                if (order < 0 && !isOwn(key)) {
                    visit(key, next.getValue());
                }
                next = heap.first(bounds.isReversed() ? bounds.before(key) : bounds.after(key));
            }
        }

        private void visit(Bytes key, Bytes value) {
            left = left > 0 && visitor.visit(key, value) ? left - 1 : 0;
        }
    }
}
