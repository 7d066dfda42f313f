package io.concordat.storage.internal.segments;

import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Where the present value of each key is stored. The indexes of a log are consecutive, so neighbours share a page of
 * plain numbers, and a record takes about 17 bytes of heap. Thread-safe.
 */
final class RecordIndex {
    private static final int PAGE_KEYS = 32;

    private final TreeMap<Key, Page> pages = new TreeMap<>();

    interface Visitor {
        /** Returns whether to continue. */
        boolean visit(Key key, StoredAt place) throws IOException;
    }

    /** Applies the operations of one frame. A reader sees all of them or none. */
    synchronized void apply(int segment, Frame frame, List<Operation> operations) {
        int offset = frame.offset() + Frame.HEADER_BYTES;
        for (Operation operation : operations) {
            Key key = operation.key();
            switch (operation.kind()) {
                case Operation.PUT -> put(key, new StoredAt(segment, offset, operation.size()));
                case Operation.DELETE -> remove(key, key.next());
                case Operation.DELETE_RANGE -> remove(key, Key.of(operation.value()));
                default -> throw new IllegalArgumentException("unknown kind: " + operation.kind());
            }
            offset += operation.size();
        }
    }

    synchronized @Nullable StoredAt get(Key key) {
        Page page = pages.get(firstOfPage(key));
        return page == null ? null : page.place(slot(key));
    }

    /** Visits {@code from <= key < to} in order, as they were at the call. Writes do not wait for the visitor. */
    void visit(Key from, Key to, Visitor visitor) throws IOException {
        for (Page page : pages(from, to)) {
            for (int slot = 0; slot < PAGE_KEYS; slot++) {
                StoredAt place = page.place(slot);
                if (place != null && page.isWithin(slot, from, to) && !visitor.visit(page.key(slot), place)) {
                    return;
                }
            }
        }
    }

    private synchronized List<Page> pages(Key from, Key to) {
        return from.compareTo(to) < 0
                ? List.copyOf(pages.subMap(firstOfPage(from), to).values())
                : List.of();
    }

    private void put(Key key, StoredAt place) {
        Key first = firstOfPage(key);
        Page old = pages.get(first);
        Page page = old == null ? new Page(first, new long[PAGE_KEYS], new int[PAGE_KEYS]) : old.copy();
        page.positions[slot(key)] = (long) place.segment() << 32 | place.offset();
        page.lengths[slot(key)] = place.length();
        pages.put(first, page);
    }

    private void remove(Key from, Key to) {
        for (Page old : pages(from, to)) {
            Page page = old.copy();
            boolean empty = true;
            for (int slot = 0; slot < PAGE_KEYS; slot++) {
                if (page.isWithin(slot, from, to)) {
                    page.lengths[slot] = 0;
                }
                empty &= page.lengths[slot] == 0;
            }
            if (empty) {
                pages.remove(page.first);
            } else {
                pages.put(page.first, page);
            }
        }
    }

    private static Key firstOfPage(Key key) {
        return new Key(key.series(), key.index() & -PAGE_KEYS);
    }

    private static int slot(Key key) {
        return (int) (key.index() & (PAGE_KEYS - 1));
    }

    /** Never changed once it is in the map, so that a visit needs no lock. A length of 0 stands for no record. */
    private static final class Page {
        private final Key first;
        private final long[] positions;
        private final int[] lengths;

        Page(Key first, long[] positions, int[] lengths) {
            this.first = first;
            this.positions = positions;
            this.lengths = lengths;
        }

        Page copy() {
            return new Page(first, positions.clone(), lengths.clone());
        }

        Key key(int slot) {
            return new Key(first.series(), first.index() + slot);
        }

        boolean isWithin(int slot, Key from, Key to) {
            Key key = key(slot);
            return key.compareTo(from) >= 0 && key.compareTo(to) < 0;
        }

        @Nullable
        StoredAt place(int slot) {
            long position = positions[slot];
            return lengths[slot] == 0 ? null : new StoredAt((int) (position >>> 32), (int) position, lengths[slot]);
        }
    }
}
