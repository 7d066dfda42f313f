package io.concordat.engine.internal.snapshot;

import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.MerkleState;
import java.io.IOException;
import java.util.NavigableSet;

/** Reads the keyed state of one snapshot from its chunks. */
public interface KeyedSections {
    /** The caller checks the root. */
    MerkleState load() throws IOException;

    /** Reads all entries, but holds only what {@code keys} need. The caller checks the root. */
    StateExcerpt excerpt(NavigableSet<Bytes> keys) throws IOException;

    /** Checks the state against the manifest, and shows its entries to {@code copy}. Holds few of them at a time. */
    void verify(View.Visitor copy) throws IOException;

    /** Shows all entries, even the large ones that {@link #verify} may leave out. Holds few of them at a time. */
    default void each(View.Visitor entries) throws IOException {
        verify(entries);
    }
}
