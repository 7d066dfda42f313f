package io.concordat.engine.internal.group.prepare;

import io.concordat.api.KeyedState;
import io.concordat.api.internal.DeclaredIndex;
import io.concordat.bytes.Bytes;
import io.concordat.text.internal.Thrown;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The rows of an index, or its stored entries. Each key of a side stands for at most one entry with its row. */
record IndexSide(DeclaredIndex index, boolean ofRows, int longestEntry) {
    private static final String REMEDY = "Change or remove that row by a command, or correct the new version.";

    KeyedState state() {
        return ofRows ? index.rows() : index.entries();
    }

    /** Throws {@link UnfitData}. */
    Map.@Nullable Entry<Bytes, Bytes> entryOf(Bytes key, @Nullable Bytes value) {
        Bytes entry = value == null ? null : ofRows ? entryFor(key, value) : key;
        return value == null || entry == null ? null : Map.entry(entry, ofRows ? key : value);
    }

    /** As {@link Check#formerEntry}. A row without a key may have been corrected before the scan has reached it. */
    Map.@Nullable Entry<Bytes, Bytes> formerEntry(Bytes key) {
        try {
            return entryOf(key, state().get(key));
        } catch (UnfitData corrected) {
            return null;
        }
    }

    /** Whether the present value of {@code row} gives that entry. */
    boolean gives(Bytes row, Bytes entry) {
        Bytes value = index.rows().get(row);
        return value != null && entry.equals(entryFor(row, value));
    }

    private @Nullable Bytes entryFor(Bytes row, Bytes value) {
        Bytes entry;
        try {
            entry = index.entryFor(row, value);
        } catch (Throwable e) {
            Thrown.rethrowIfLocal(e);
            throw new UnfitData(
                    index.name() + " gets no key for the row " + index.describe(row) + ": " + Thrown.describe(e),
                    REMEDY + " A function that returns null leaves the row out.");
        }
        if (entry != null && entry.length() > longestEntry) {
            throw new UnfitData(
                    index.name() + " has a key of " + entry.length() + " bytes for the row " + index.describe(row)
                            + ", which is too long for a store",
                    REMEDY);
        }
        return entry;
    }
}
