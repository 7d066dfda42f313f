package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.state.FrozenState;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A keyed state that stays in its snapshot, except for a few keys. Those can be read and put, and the result can be
 * written as a new snapshot for as long as the old one is readable. Whatever needs other entries is refused.
 */
public final class StateExcerpt extends FrozenState {
    private final FrozenState held;
    private final Set<Bytes> keys;
    private final Remainder remainder;

    /** The entries that have stayed in the snapshot. */
    public interface Remainder {
        KeyedChunks mergedWith(FrozenState held, ChunkCutter cutter) throws IOException;
    }

    /** @param held has the values of {@code keys}, and the root and {@link #heapBytes} of the whole state */
    public StateExcerpt(FrozenState held, Set<Bytes> keys, Remainder remainder) {
        this.held = held;
        this.keys = keys;
        this.remainder = remainder;
    }

    /** As {@link KeyedChunks#of}, for a state that may be an excerpt. */
    static KeyedChunks chunksOf(FrozenState state, ChunkCutter cutter) throws IOException {
        return state instanceof StateExcerpt excerpt
                ? excerpt.remainder.mergedWith(excerpt.held, cutter)
                : KeyedChunks.of(state, cutter);
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        if (!keys.contains(key)) {
            throw needsWholeState("the key " + key.toHex());
        }
        return held.get(key);
    }

    @Override
    public FrozenState with(Bytes key, Bytes value) {
        return value.equals(get(key)) ? this : new StateExcerpt(held.with(key, value), keys, remainder);
    }

    @Override
    public Hash root() {
        return held.root();
    }

    @Override
    public long heapBytes() {
        return held.heapBytes();
    }

    @Override
    public FrozenState without(Bytes key) {
        throw needsWholeState("a removal");
    }

    @Override
    public void scan(Bytes prefix, Bytes from, Visitor visitor) {
        throw needsWholeState("a scan");
    }

    @Override
    public long bytes() {
        throw needsWholeState("the size of a snapshot");
    }

    @Override
    public int fingerprint() {
        throw needsWholeState("a fingerprint");
    }

    private static UnsupportedOperationException needsWholeState(String what) {
        return new UnsupportedOperationException(what + " needs more than this excerpt of the state");
    }
}
