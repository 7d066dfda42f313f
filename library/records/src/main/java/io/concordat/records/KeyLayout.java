package io.concordat.records;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.MalformedException;

/**
 * How the values of one type are written into a key. The bytes sort as the values do, and the bytes of one value never
 * begin those of another. So layouts can follow each other, and inverting all bits reverses their order.
 */
interface KeyLayout {
    /** @param mask 0, or 0xff to invert every byte */
    void write(Object value, ByteWriter out, int mask);

    Object read(ByteReader in, int mask) throws MalformedException;
}
