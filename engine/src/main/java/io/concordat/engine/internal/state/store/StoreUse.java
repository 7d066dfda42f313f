package io.concordat.engine.internal.state.store;

import io.concordat.bytes.Bytes;
import io.concordat.machine.internal.MoveTarget;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What a machine's {@code open} has done with its store. */
public final class StoreUse {
    final SortedSet<Bytes> scopes = new TreeSet<>();
    MoveTarget.@Nullable Opened move;

    /** The prefixes of the scopes that it has opened. */
    public SortedSet<Bytes> scopes() {
        return scopes;
    }

    /** Null if the machine opens the store itself, and not through {@code onDisk}. */
    public MoveTarget.@Nullable Opened move() {
        return move;
    }
}
