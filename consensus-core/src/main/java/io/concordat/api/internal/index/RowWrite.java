package io.concordat.api.internal.index;

import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import io.concordat.text.internal.Thrown;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes a row together with its entries in the indexes. A machine may catch what the state throws for one of these
 * writes, as for a value that is too large for a store, so the others are then taken back.
 */
final class RowWrite {
    private final List<Edit> edits = new ArrayList<>();

    /** {@code before} and {@code after} are null where the key does not exist. */
    record Edit(KeyedState state, Bytes key, @Nullable Bytes before, @Nullable Bytes after) {
        void make() {
            set(after);
        }

        private void set(@Nullable Bytes value) {
            if (value == null) {
                state.remove(key);
            } else {
                state.put(key, value);
            }
        }
    }

    void add(List<Edit> ofIndex) {
        edits.addAll(ofIndex);
    }

    /**
     * New entries come first, then the row, then the removals. So a refusal for size is undone by removals alone: a
     * store might refuse to take back an old value that has come from the heap.
     *
     * @param row null if it is written already
     */
    void make(@Nullable Edit row) {
        List<Edit> ordered = new ArrayList<>(edits.size() + 1);
        if (row != null) {
            ordered.add(row);
        }
        for (Edit edit : edits) {
            ordered.add(edit.after == null ? ordered.size() : 0, edit);
        }
        int made = 0;
        try {
            for (; made < ordered.size(); made++) {
                ordered.get(made).make();
            }
        } catch (Throwable e) {
            Thrown.rethrowIfLocal(e);
            while (--made >= 0) {
                ordered.get(made).set(ordered.get(made).before);
            }
            throw e;
        }
    }

    /** As engine revision 10 has done it: what is written before a refusal stays. */
    void makeWithoutUndo(Edit row) {
        edits.forEach(Edit::make);
        row.make();
    }
}
