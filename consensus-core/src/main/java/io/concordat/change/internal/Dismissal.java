package io.concordat.change.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/**
 * An administrator's request to one PBFT member: complain about the primary of this view. Views begin at 0 in each
 * epoch, so both numbers together name one primary, and a late or repeated request cannot depose another one.
 *
 * <p>It is the payload of a request to transfer the leadership.
 */
public record Dismissal(long epoch, long view) {
    public static final int OPERATION = 1;

    public Bytes encode() {
        return new ByteWriter(16).u64(epoch).u64(view).toBytes();
    }

    public static Dismissal decode(ByteReader in) throws MalformedException {
        return new Dismissal(in.u64(), in.u64());
    }
}
