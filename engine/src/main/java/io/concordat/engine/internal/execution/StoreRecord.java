package io.concordat.engine.internal.execution;

import io.concordat.api.DurableStore.Summary;
import io.concordat.api.KeyedState;
import io.concordat.api.View;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.runtime.internal.Invariant;
import org.jspecify.annotations.Nullable;

/**
 * The summary of a machine's durable store, as an entry of the keyed state. So state hashes, PBFT's checkpoints and
 * fingerprints cover the store without reading it.
 */
public final class StoreRecord {
    static final Bytes KEY = Bytes.wrap(new byte[] {0, 'd'});

    private StoreRecord() {}

    /** Null if no batch of this state was executed on a store. */
    public static @Nullable Summary read(View state) {
        Bytes encoded = state.get(KEY);
        try {
            return encoded == null ? null : ByteReader.all(encoded, StoreRecord::decode);
        } catch (MalformedException e) {
            throw new Invariant.Violation("the summary of the durable store cannot be read: " + e.getMessage());
        }
    }

    static void write(KeyedState state, Summary summary) {
        state.put(KEY, encode(summary));
    }

    public static Bytes encode(Summary summary) {
        return new ByteWriter(Hash.LENGTH + Long.BYTES)
                .raw(summary.digest().bytes())
                .u64(summary.bytes())
                .toBytes();
    }

    public static Summary decode(ByteReader in) throws MalformedException {
        Hash digest = new Hash(in.raw(Hash.LENGTH));
        long bytes = in.u64();
        if (bytes < 0 || bytes > Summary.MAX_BYTES) {
            throw new MalformedException("a store of " + Long.toUnsignedString(bytes) + " bytes");
        }
        return new Summary(digest, bytes);
    }
}
