package io.concordat.change.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/**
 * A member's statement that an administrator has asked for a {@link Proposal}, and that it can run it.
 *
 * @param incarnation the start that signs; after a state loss, the start that noticed the loss
 */
public record Ready(int node, long incarnation, Bytes signature) {
    static final int LENGTH = 76;

    public ByteWriter encode(ByteWriter out) {
        return out.u32(node).u64(incarnation).raw(signature);
    }

    public static Ready decode(ByteReader in) throws MalformedException {
        return new Ready(in.u32(), in.u64(), in.raw(64));
    }
}
