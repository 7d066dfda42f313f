package io.concordat.simulation.internal.machines;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.io.IOException;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Rows that the engine knows only as a stream of bytes. */
final class RowMap implements TableRows {
    private final TreeMap<Integer, Bytes> rows = new TreeMap<>();

    /** Null after a write. */
    private @Nullable Bytes encoded;

    @Override
    public @Nullable Bytes get(int row) {
        return rows.get(row);
    }

    @Override
    public void set(int row, @Nullable Bytes value) {
        encoded = null;
        if (value == null) {
            rows.remove(row);
        } else {
            rows.put(row, value);
        }
    }

    /** Empty without rows. */
    Bytes encode() {
        if (encoded == null) {
            ByteWriter out = new ByteWriter(1_024);
            rows.forEach((row, value) -> out.u32(row).sized(value));
            encoded = out.toBytes();
        }
        return encoded;
    }

    /** Replaces all rows. */
    void decode(Bytes content) throws IOException {
        rows.clear();
        encoded = null;
        try {
            ByteReader in = new ByteReader(content);
            while (in.remaining() > 0) {
                rows.put(in.u32(), in.sized(in.remaining()));
            }
        } catch (MalformedException e) {
            throw new IOException("these are no rows", e);
        }
    }
}
