package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import org.jspecify.annotations.Nullable;

/**
 * A checksum of one part of a replica's state after the batch {@code index}, or of its rules.
 *
 * <p>It travels as {@link SnapshotMessage.Absent}, with a tag and the value in place of the manifest's hash.
 * Earlier releases ignore that message, because they have asked for no such snapshot. They would report a new kind as
 * malformed.
 */
public record Fingerprint(int part, long index, long value) implements SnapshotMessage {
    public static final int KEYED_STATE = 0;
    public static final int OWN_STRUCTURE = 1;

    /** The fingerprint of the rules under which the replica executes epoch 0. They are equal at all indexes. */
    public static final int FIRST_RULES = 2;
    /** The beginning of the state hash. It covers all parts, and the shape of the tree. */
    public static final int STATE_HASH = 3;
    /** Without a value: the sender asks for {@link #STATE_HASH}es. */
    public static final int HASH_WANTED = 4;
    /** Without a value: the sender asks who continues the state that a quorum has confirmed at {@code index}. */
    public static final int SOURCE_WANTED = 5;
    /** Without a value: the answer to {@link #SOURCE_WANTED} of a member that does. */
    public static final int SOURCE = 6;
    /** Without a value: a relay of the sender waits for a {@link #KEYED_STATE} at {@code index} or later. */
    public static final int KEYED_WANTED = 7;
    /** Without a value: the sender is outvoted, so its states up to {@code index} dispute nothing. */
    public static final int CONCEDED = 8;

    private static final Bytes TAG = Bytes.utf8("concordat/fingerprint/1\n");

    @Override
    public int kind() {
        return SnapshotCodec.ABSENT;
    }

    @Override
    public Hash manifest() {
        return new Hash(new ByteWriter(Hash.LENGTH).raw(TAG).u64(value).toBytes());
    }

    @Override
    public int number() {
        return part;
    }

    public static long valueOf(Hash stateHash) {
        return stateHash.bytes().u64(0);
    }

    /** From the fields on the wire; null if they are not those of a fingerprint. */
    static @Nullable Fingerprint in(long index, Hash manifest, int part) {
        Bytes content = manifest.bytes();
        return content.slice(0, TAG.length()).equals(TAG) && part >= KEYED_STATE && part <= CONCEDED
                ? new Fingerprint(part, index, content.u64(TAG.length()))
                : null;
    }
}
