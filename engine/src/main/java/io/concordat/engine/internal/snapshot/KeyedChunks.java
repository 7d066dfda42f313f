package io.concordat.engine.internal.snapshot;

import io.concordat.engine.internal.state.BucketState;
import io.concordat.engine.internal.state.FrozenState;
import io.concordat.engine.internal.state.TreeState;
import java.io.IOException;

/** Writes keyed state piece by piece. Where chunks end depends on the state alone. Not thread-safe. */
public interface KeyedChunks {
    /** May hash all that has changed. */
    static KeyedChunks of(FrozenState state, ChunkCutter cutter) {
        return state instanceof TreeState tree
                ? new TreeChunks(tree, cutter)
                : new BucketChunks((BucketState) state, cutter);
    }

    /** Writes about a chunk; returns false if nothing was left. */
    boolean writeNext() throws IOException;

    KeyedSummary summary();

    /** After the last chunk: whether the written entries differ from those that were put into the state. */
    boolean foundDamage();
}
