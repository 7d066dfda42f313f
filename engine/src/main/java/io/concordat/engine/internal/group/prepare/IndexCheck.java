package io.concordat.engine.internal.group.prepare;

import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.internal.DeclaredIndex;
import io.concordat.api.internal.StatePlace;
import io.concordat.bytes.Bytes;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Computes how the stored entries of one index must change for the new version. One check scans the rows and gives each
 * its entry. Another one scans the stored entries, and removes those that no row gives.
 *
 * <p>There is one rule, {@link #settle}, which makes one entry right by the present rows. So the scans and the changed
 * keys may reach an entry in any order and any number of times, and an entry that is right already gets no edit.
 */
final class IndexCheck implements Check {
    private final IndexSide side;
    private final DeclaredIndex index;
    private final EntryEdits edits;
    private final int number;
    private final Bytes scope;
    /** A new index has none, which saves a read for each row. */
    private final boolean hasStoredEntries;

    /** @param number the number of this index in {@code edits} */
    IndexCheck(IndexSide side, EntryEdits edits, int number) {
        this.side = side;
        this.index = side.index();
        this.edits = edits;
        this.number = number;
        this.scope = StatePlace.of(index.entries()).prefix();
        this.hasStoredEntries = index.entries().first(KeyRange.all()) != null;
    }

    @Override
    public String work() {
        return "builds " + index.name();
    }

    @Override
    public KeyedState entries() {
        return side.state();
    }

    @Override
    public void visit(Bytes key, Bytes value) {
        Map.Entry<Bytes, Bytes> met = side.entryOf(key, value);
        if (met != null) {
            settle(met.getKey(), side.ofRows() ? stored(met.getKey()) : value, met.getValue(), side.ofRows());
        }
    }

    @Override
    public Map.@Nullable Entry<Bytes, Bytes> formerEntry(Bytes key) {
        return side.formerEntry(key);
    }

    @Override
    public void changed(Bytes key, Map.@Nullable Entry<Bytes, Bytes> former, boolean scanned) {
        if (former != null) {
            settle(former.getKey(), stored(former.getKey()), former.getValue(), false);
        }
        Check.super.changed(key, former, scanned);
    }

    private @Nullable Bytes stored(Bytes entry) {
        return hasStoredEntries ? index.entries().get(entry) : null;
    }

    /**
     * Only three rows can have {@code entry} without having been noticed: the one for which it is {@code stored}, the
     * one of its edit, and the {@code candidate} that the caller has met.
     *
     * @param proved whether the caller has just computed this entry from the candidate
     */
    private void settle(Bytes entry, @Nullable Bytes stored, Bytes candidate, boolean proved) {
        EntryEdits.Edit edit = edits.get(number, entry);
        Bytes owner = proved || side.gives(candidate, entry) ? candidate : null;
        for (Bytes other : Arrays.asList(stored, edit == null ? null : edit.row())) {
            if (other != null && !other.equals(candidate) && !other.equals(owner) && side.gives(other, entry)) {
                if (owner != null) {
                    throw new UnfitData(
                            index.name() + " is unique, but the rows " + index.describe(other) + " and "
                                    + index.describe(owner) + " have the same key",
                            "Change or remove one of them by a command, or correct the new version.");
                }
                owner = other;
            }
        }
        edits.replace(number, scope, entry, edit, Objects.equals(owner, stored) ? null : new EntryEdits.Edit(owner));
    }
}
