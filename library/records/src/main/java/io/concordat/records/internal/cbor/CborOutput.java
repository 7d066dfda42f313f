package io.concordat.records.internal.cbor;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;

/** Writes items with their shortest heads. */
public final class CborOutput {
    private CborOutput() {}

    public static ByteWriter head(ByteWriter out, int major, long argument) {
        int type = major << 5;
        if (argument < 24) {
            return out.u8(type | (int) argument);
        } else if (argument <= 0xff) {
            return out.u8(type | 24).u8((int) argument);
        } else if (argument <= 0xffff) {
            return out.u8(type | 25).u8((int) argument >> 8).u8((int) argument & 0xff);
        }
        return argument <= 0xffff_ffffL
                ? out.u8(type | 26).u32((int) argument)
                : out.u8(type | 27).u64(argument);
    }

    public static ByteWriter whole(ByteWriter out, long number) {
        return number < 0 ? head(out, CborInput.NEGATIVE, ~number) : head(out, CborInput.UNSIGNED, number);
    }

    public static ByteWriter string(ByteWriter out, int major, Bytes content) {
        return head(out, major, content.length()).raw(content);
    }

    /** Makes room for a string and a little more, so that the items after a long one do not cause a copy of it. */
    public static ByteWriter withRoom(ByteWriter out, int length) {
        out.reserve(length + length / 16);
        return out;
    }

    public static Bytes text(String text) {
        return string(new ByteWriter(text.length() + 2), CborInput.TEXT, Bytes.utf8(text))
                .toBytes();
    }
}
