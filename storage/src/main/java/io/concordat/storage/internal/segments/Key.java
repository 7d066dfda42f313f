package io.concordat.storage.internal.segments;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.log.RecordFormat;
import java.util.Arrays;

/**
 * The key of a record as two numbers, in the order of its bytes.
 *
 * @param series the group and the kind, 40 bits
 * @param index unsigned
 */
record Key(long series, long index) implements Comparable<Key> {
    static final int BYTES = RecordFormat.KEY_LENGTH;
    static final Key FIRST = new Key(0, 0);

    /** Above every key. */
    static final Key END = new Key(1L << 40, 0);

    static Key of(Bytes key) {
        if (key.length() != BYTES) {
            throw new IllegalArgumentException("a key has " + BYTES + " bytes, not " + key.length());
        }
        return new Key(key.u64(0) >>> 24, key.u64(BYTES - Long.BYTES));
    }

    /** One end of a range, which may be only the beginning of a key. */
    static Key bound(Bytes prefix) {
        return of(prefix.length() < BYTES ? Bytes.wrap(Arrays.copyOf(prefix.toArray(), BYTES)) : prefix);
    }

    Bytes bytes() {
        return new ByteWriter(BYTES)
                .u32((int) (series >>> 8))
                .u8((int) series & 0xff)
                .u64(index)
                .toBytes();
    }

    Key next() {
        return index == -1 ? new Key(series + 1, 0) : new Key(series, index + 1);
    }

    /** For messages to an operator. */
    String name() {
        try {
            return RecordFormat.name(bytes());
        } catch (MalformedException e) {
            return "the record with the key " + bytes().toHex();
        }
    }

    @Override
    public int compareTo(Key other) {
        return series != other.series ? Long.compare(series, other.series) : Long.compareUnsigned(index, other.index);
    }
}
