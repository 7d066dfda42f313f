package io.concordat.api;

import io.concordat.api.internal.index.StoredIndex;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a map in the order of another key. {@link SortedStateMap#index} makes one in {@link StateMachine#open},
 * and each write to the map keeps it up to date. Rows with equal keys follow the order of the map.
 *
 * <p>An upgrade builds or verifies the indexes of the new version while the old one serves, so an index is complete
 * whenever its machine runs.
 *
 * @param <I> the key of the index
 * @param <V> the values of the map
 */
public final class Index<I, V> extends Rows<I, V> {
    private final StoredIndex<I, V> stored;

    Index(StoredIndex<I, V> stored) {
        super(stored);
        this.stored = stored;
    }

    /** The first row with this key, which in a unique index is the only one; null if there is none. */
    public @Nullable V get(I key) {
        return at(key).first();
    }

    /**
     * For a version of the machine that has begun under engine revision 10, where an index is built between the
     * commands: whether it can be read.
     */
    public boolean isReady() {
        return stored.isReady();
    }

    /**
     * For a version of the machine that has begun under engine revision 10, whose log depends on it: the index has
     * stayed readable after an upgrade from one of these versions. Later revisions ignore it.
     */
    public Index<I, V> unchangedFrom(String... versions) {
        stored.declareUnchanged(List.of(versions));
        return this;
    }
}
