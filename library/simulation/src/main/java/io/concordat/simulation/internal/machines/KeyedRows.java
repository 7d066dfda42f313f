package io.concordat.simulation.internal.machines;

import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** Rows in the keyed state. */
record KeyedRows(KeyedState state) implements TableRows {
    private static Bytes key(int row) {
        return new ByteWriter(4).u32(row).toBytes();
    }

    @Override
    public @Nullable Bytes get(int row) {
        return state.get(key(row));
    }

    @Override
    public void set(int row, @Nullable Bytes value) {
        if (value == null) {
            state.remove(key(row));
        } else {
            state.put(key(row), value);
        }
    }

    @Override
    public long count(int first, int end) {
        return state.count(KeyRange.all().from(key(first)).before(key(end)));
    }
}
