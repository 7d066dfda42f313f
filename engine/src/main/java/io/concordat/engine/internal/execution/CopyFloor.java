package io.concordat.engine.internal.execution;

import io.concordat.api.KeyedState;
import io.concordat.api.View;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.CopyNotice;
import io.concordat.change.internal.RestoreFloor;

/**
 * The record in a group's state of the floor that its last {@link CopyNotice} has given.
 *
 * @param index the index of that notice
 */
public record CopyFloor(long floor, long index) {
    public static final CopyFloor NONE = new CopyFloor(0, 0);

    private static final Bytes KEY = Bytes.wrap(new byte[] {0, 'l'});

    static CopyFloor above(long earlier, long wallMicros, long index) {
        return new CopyFloor(RestoreFloor.after(earlier, wallMicros), index);
    }

    static CopyFloor read(View state) {
        Bytes encoded = state.get(KEY);
        return encoded == null ? NONE : new CopyFloor(encoded.u64(0), encoded.u64(Long.BYTES));
    }

    void write(KeyedState state) {
        state.put(KEY, new ByteWriter(16).u64(floor).u64(index).toBytes());
    }
}
