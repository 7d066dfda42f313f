package io.concordat.engine.internal.state;

import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;

/**
 * The state as it stood at one moment: a {@link TreeState}, or before engine revision 3 a {@link BucketState}. A write
 * makes a new one that shares all else. Immutable; thread-safe.
 */
public abstract class FrozenState implements View {
    /**
     * What a large entry is charged beside key and value, and before engine revision 6 any entry. The charges decide
     * which commands are refused, so they change only with the revision.
     */
    public static final int ENTRY_OVERHEAD = 160;

    /**
     * The most that a small entry of a tree takes beside key and value: 24 bytes in its array, and at most 41 for its
     * part of the narrowest nodes and their hashes, without compressed pointers.
     */
    public static final int SMALL_ENTRY_OVERHEAD = 65;

    protected FrozenState() {}

    /** What {@link #heapBytes} of a tree counts for an entry beside key and value. */
    public static int overheadOf(Bytes key, Bytes value) {
        return Entries.isSmall(key.length(), value.length()) ? SMALL_ENTRY_OVERHEAD : ENTRY_OVERHEAD;
    }

    /** Hashes what no earlier root has hashed; may take long after many changes, so not for an event loop. */
    public abstract Hash root();

    /** How many bytes a snapshot of this has; costs at most what {@link #root} costs. */
    public abstract long bytes();

    /** Memory that all entries are estimated to take: a function of the content. */
    public abstract long heapBytes();

    /** The heap that this state does not share with a {@code later} one, by estimate; all of it if unknown. */
    public long heapBytesBeyond(FrozenState later) {
        return heapBytes();
    }

    /** All keys and values, and {@link #ENTRY_OVERHEAD} for each entry, whatever its size. */
    public long flatBytes() {
        return heapBytes();
    }

    /** See {@link FingerprintRule#ofEntry}. It does not cover the shape of a tree. */
    public abstract int fingerprint();

    /** The same object when nothing changes. */
    public abstract FrozenState with(Bytes key, Bytes value);

    /** The same object when the key is absent. */
    public abstract FrozenState without(Bytes key);
}
