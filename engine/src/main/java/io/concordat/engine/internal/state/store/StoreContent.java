package io.concordat.engine.internal.state.store;

import io.concordat.api.KeyRange;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A checkpoint as a stream, for a transfer or a backup. It has the entries in the order of their keys, each as the
 * byte 1, two lengths of 32 bits, the key and the value.
 */
public final class StoreContent extends InputStream {
    /** The maximum size of a key or a value. */
    public static final int MAX_BYTES = 8 << 20;

    static final int ENTRY = 1;
    private static final int HEADER = 1 + 2 * Integer.BYTES;
    private static final int WRITE_BYTES = 128 << 10;

    private final EntrySource source;
    private KeyRange rest = KeyRange.all();
    private ByteBuffer page = ByteBuffer.allocate(0);

    /** Closes {@code source} when it is closed. */
    public StoreContent(EntrySource source) {
        this.source = source;
    }

    static int length(Bytes key, Bytes value) {
        return HEADER + key.length() + value.length();
    }

    /** Fills an empty database from such a stream, which a Byzantine member may have forged. */
    public static StoreTotals copy(InputStream content, StoreDatabase into) throws IOException {
        StoreEntries in = new StoreEntries(content);
        StoreTotals totals = new StoreTotals();
        Map<Bytes, @Nullable Bytes> entries = new LinkedHashMap<>();
        int bytes = 0;
        for (var entry = in.next(); entry != null; entry = in.next()) {
            totals.change(entry.getKey(), null, entry.getValue());
            entries.put(entry.getKey(), entry.getValue());
            bytes += length(entry.getKey(), entry.getValue());
            if (bytes > WRITE_BYTES) {
                into.write(entries);
                entries.clear();
                bytes = 0;
            }
        }
        into.write(entries);
        return totals;
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? page.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length > 0 && !hasMore()) {
            return -1;
        }
        int count = Math.min(length, page.remaining());
        page.get(into, offset, count);
        return count;
    }

    private boolean hasMore() throws IOException {
        if (page.hasRemaining()) {
            return true;
        }
        List<Map.Entry<Bytes, Bytes>> entries = source.page(rest);
        if (entries.isEmpty()) {
            return false;
        }
        ByteWriter out = new ByteWriter(entries.stream()
                .mapToInt(entry -> length(entry.getKey(), entry.getValue()))
                .sum());
        for (Map.Entry<Bytes, Bytes> entry : entries) {
            out.u8(ENTRY).u32(entry.getKey().length()).u32(entry.getValue().length());
            out.raw(entry.getKey()).raw(entry.getValue());
        }
        page = ByteBuffer.wrap(out.toBytes().toArray());
        rest = rest.after(entries.get(entries.size() - 1).getKey());
        return true;
    }

    @Override
    public void close() {
        source.close();
    }
}
