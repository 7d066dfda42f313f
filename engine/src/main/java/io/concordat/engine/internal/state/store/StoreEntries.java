package io.concordat.engine.internal.state.store;

import io.concordat.api.DurableStore;
import io.concordat.bytes.Bytes;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StreamCorruptedException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads what {@link StoreContent} has written, one entry at a time. */
public final class StoreEntries {
    private final DataInputStream in;
    private @Nullable Bytes last;

    public StoreEntries(InputStream content) {
        this.in = new DataInputStream(new BufferedInputStream(content));
    }

    /** Whether {@code content} has this format and that summary of entries. Nothing else names a store's kind. */
    public static boolean match(InputStream content, DurableStore.Summary summary) throws IOException {
        StoreEntries entries = new StoreEntries(content);
        StoreTotals totals = new StoreTotals();
        try {
            for (var entry = entries.next(); entry != null; entry = entries.next()) {
                totals.change(entry.getKey(), null, entry.getValue());
            }
        } catch (StreamCorruptedException | EOFException otherFormat) {
            return false;
        }
        return totals.summary().equals(summary);
    }

    /** Null at the end. */
    public Map.@Nullable Entry<Bytes, Bytes> next() throws IOException {
        int kind = in.read();
        if (kind < 0) {
            return null;
        }
        long lengths = in.readLong();
        Bytes key = field((int) (lengths >> Integer.SIZE));
        // The digest is collision-resistant only for sets, so a key must not repeat.
        if (kind != StoreContent.ENTRY || (last != null && key.compareTo(last) <= 0)) {
            throw new StreamCorruptedException("the content has an entry that is malformed or out of order");
        }
        last = key;
        return Map.entry(key, field((int) lengths));
    }

    private Bytes field(int length) throws IOException {
        if (length < 0 || length > StoreContent.MAX_BYTES) {
            throw new StreamCorruptedException("the content has a key or value of " + length + " bytes");
        }
        byte[] field = new byte[length];
        in.readFully(field);
        return Bytes.wrap(field);
    }
}
