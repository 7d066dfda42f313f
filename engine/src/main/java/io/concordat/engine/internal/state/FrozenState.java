package io.concordat.engine.internal.state;

import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.legacy.BucketState;

/**
 * The state as it stood at one moment: a {@link TreeState}, or before engine revision 3 a {@link BucketState}. A write
 * makes a new one that shares all else. Immutable; thread-safe.
 */
public abstract class FrozenState implements View {
    /** What an entry is charged beside key and value. It decides which commands are refused, so it must not change. */
    public static final int ENTRY_OVERHEAD = 160;

    protected FrozenState() {}

    /** Hashes what no earlier root has hashed; may take long after many changes, so not for an event loop. */
    public abstract Hash root();

    /** How many bytes a snapshot of this has; costs at most what {@link #root} costs. */
    public abstract long bytes();

    /** Memory that all entries are estimated to take: a function of the content. */
    public abstract long heapBytes();

    /** See {@link FingerprintRule#ofEntry}. It does not cover the shape of a tree. */
    public abstract int fingerprint();

    /** The same object when nothing changes. */
    public abstract FrozenState with(Bytes key, Bytes value);

    /** The same object when the key is absent. */
    public abstract FrozenState without(Bytes key);
}
