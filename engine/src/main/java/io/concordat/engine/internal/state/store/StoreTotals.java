package io.concordat.engine.internal.state.store;

import io.concordat.api.DurableStore.Summary;
import io.concordat.api.StoreDigest;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The digest and the size of a store's entries, kept up to date by each change. Not thread-safe. */
public final class StoreTotals {
    private StoreDigest digest;
    private long bytes;
    private @Nullable Summary summary;

    /** Creates the totals of an empty store. */
    public StoreTotals() {
        this(new StoreDigest(), 0);
    }

    private StoreTotals(StoreDigest digest, long bytes) {
        this.digest = digest;
        this.bytes = bytes;
    }

    public static StoreTotals decode(Bytes encoded) throws IOException {
        if (encoded.length() != Long.BYTES + StoreDigest.BYTES) {
            throw new IOException("the summary of the checkpoint is damaged: it has " + encoded.length() + " bytes");
        }
        return new StoreTotals(StoreDigest.decode(encoded.slice(Long.BYTES, StoreDigest.BYTES)), encoded.u64(0));
    }

    public Bytes encode() {
        return new ByteWriter(Long.BYTES + StoreDigest.BYTES)
                .u64(bytes)
                .raw(digest.encode())
                .toBytes();
    }

    void change(Bytes key, @Nullable Bytes before, @Nullable Bytes after) {
        summary = null;
        if (before != null) {
            digest.remove(key, before);
            bytes -= StoreContent.length(key, before);
        }
        if (after != null) {
            digest.add(key, after);
            bytes += StoreContent.length(key, after);
        }
    }

    /** Adds the changes that other totals, which began empty, have {@linkplain #encode encoded}. */
    void add(Bytes encoded) {
        ByteBuffer added = ByteBuffer.wrap(encoded.toArray());
        ByteBuffer sums = ByteBuffer.wrap(digest.encode().toArray());
        summary = null;
        bytes += added.getLong();
        for (int at = 0; at < StoreDigest.BYTES; at += Short.BYTES) {
            sums.putShort(at, (short) (sums.getShort(at) + added.getShort()));
        }
        digest = StoreDigest.decode(Bytes.wrap(sums.array()));
    }

    long bytes() {
        return bytes;
    }

    public Summary summary() {
        if (summary == null) {
            summary = new Summary(digest.hash(), bytes);
        }
        return summary;
    }
}
