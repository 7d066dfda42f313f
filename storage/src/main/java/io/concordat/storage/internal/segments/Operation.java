package io.concordat.storage.internal.segments;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One change as it is stored: checksum u32, kind u8, key 13, length u32, value. It has a checksum of its own, so that a
 * value can be read and checked without the rest of its frame. The checksum includes the mark of the segment, so that
 * what an earlier use has left in the file is never valid.
 *
 * @param value empty for {@link #DELETE}; for {@link #DELETE_RANGE} the first key after the range
 */
record Operation(int kind, Key key, Bytes value) {
    static final int PUT = 1;
    static final int DELETE = 2;
    static final int DELETE_RANGE = 3;
    static final int HEADER_BYTES = Integer.BYTES + 1 + Key.BYTES + Integer.BYTES;

    private static final int KEY_AT = Integer.BYTES + 1;

    static Operation of(Change change) {
        if (change instanceof Change.Put put) {
            return new Operation(PUT, Key.of(put.key()), put.value());
        }
        if (change instanceof Change.Delete delete) {
            return new Operation(DELETE, Key.of(delete.key()), Bytes.EMPTY);
        }
        if (change instanceof Change.DeleteRange range) {
            return new Operation(
                    DELETE_RANGE,
                    Key.bound(range.from()),
                    Key.bound(range.toExclusive()).bytes());
        }
        throw new IllegalArgumentException("unknown kind: " + change.getClass());
    }

    int size() {
        return HEADER_BYTES + value.length();
    }

    /** What precedes the value in a segment with this mark. */
    Bytes header(long mark) {
        Bytes fields = new ByteWriter(HEADER_BYTES - Integer.BYTES)
                .u8(kind)
                .raw(key.bytes())
                .u32(value.length())
                .toBytes();
        return new ByteWriter(HEADER_BYTES)
                .u32(RecordFormat.crc(fields, value) ^ (int) mark)
                .raw(fields)
                .toBytes();
    }

    /** The operation that {@code stored} begins with, or null if it is not intact. Its value is a slice. */
    static @Nullable Operation read(Bytes stored, long mark) {
        if (stored.length() < HEADER_BYTES) {
            return null;
        }
        ByteBuffer header = ByteBuffer.wrap(stored.backingArray(), stored.backingOffset(), HEADER_BYTES)
                .slice();
        int length = header.getInt(KEY_AT + Key.BYTES);
        if (length < 0 || length > stored.length() - HEADER_BYTES) {
            return null;
        }
        int checksum = RecordFormat.crc(stored.slice(Integer.BYTES, HEADER_BYTES - Integer.BYTES + length));
        if (header.getInt(0) != (checksum ^ (int) mark)) {
            return null;
        }
        return new Operation(
                header.get(Integer.BYTES), Key.of(stored.slice(KEY_AT, Key.BYTES)), stored.slice(HEADER_BYTES, length));
    }

    /** Names the record that the damaged bytes seem to begin with. */
    static String name(Bytes damaged) {
        return damaged.length() < HEADER_BYTES
                ? "a record that is cut off"
                : Key.of(damaged.slice(KEY_AT, Key.BYTES)).name();
    }
}
