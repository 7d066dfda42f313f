package io.concordat.engine.internal.context;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.snapshot.SnapshotMessage.Absent;
import org.jspecify.annotations.Nullable;

/**
 * A checksum of one part of a replica's state after the batch {@code index}, or of its rules.
 *
 * <p>It travels as {@link Absent}, with a tag and the value in place of the manifest's hash. Earlier releases ignore
 * that message, because they have asked for no such snapshot. They would report a new kind as malformed.
 */
public record Fingerprint(int part, long index, long value) {
    public static final int KEYED_STATE = 0;
    public static final int OWN_STRUCTURE = 1;

    /** Of the rules under which the replica executes epoch 0. They are equal at all indexes. */
    public static final int FIRST_RULES = 2;

    private static final Bytes TAG = Bytes.utf8("concordat/fingerprint/1\n");

    public Absent toMessage() {
        return new Absent(
                index, new Hash(new ByteWriter(Hash.LENGTH).raw(TAG).u64(value).toBytes()), part);
    }

    /** Null if {@code message} is none. */
    public static @Nullable Fingerprint in(Absent message) {
        Bytes content = message.manifest().bytes();
        int part = message.number();
        return content.slice(0, TAG.length()).equals(TAG) && part >= KEYED_STATE && part <= FIRST_RULES
                ? new Fingerprint(part, message.index(), content.u64(TAG.length()))
                : null;
    }
}
