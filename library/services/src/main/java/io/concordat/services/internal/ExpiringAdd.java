package io.concordat.services.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/**
 * The counter command that adds and sets the deadline. Before engine revision 3 it is malformed.
 *
 * @param nanos cluster time until the counter is deleted; 0: never
 * @param keep whether a deadline that the counter has already stays
 */
public record ExpiringAdd(Bytes name, long delta, long nanos, boolean keep) {
    private static final int OPERATION = 7;

    public static boolean is(Bytes command) {
        return !command.isEmpty() && command.get(0) == OPERATION;
    }

    public Bytes encode() {
        return new ByteWriter(22 + name.length())
                .u8(OPERATION)
                .sized(name)
                .u64(delta)
                .u64(nanos)
                .flag(keep)
                .toBytes();
    }

    public static ExpiringAdd decode(Bytes command, int nameBytes) throws MalformedException {
        ExpiringAdd add = ByteReader.all(command, in -> {
            in.u8();
            return new ExpiringAdd(in.sized(nameBytes), in.u64(), in.u64(), in.flag());
        });
        if (add.name.isEmpty() || add.name.get(0) == (byte) 0xFF || add.nanos < 0) {
            throw new MalformedException("a counter's name is empty or not UTF-8, or its time is negative");
        }
        return add;
    }
}
