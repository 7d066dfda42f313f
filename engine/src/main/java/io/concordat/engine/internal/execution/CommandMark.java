package io.concordat.engine.internal.execution;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.util.zip.CRC32C;

/**
 * What the reply cache stores of a command, to notice that a client has used its number again for another one. A mark
 * protects only that client from its own mistake, so a checksum is enough: no proof rests on it.
 */
public final class CommandMark {
    static final int LENGTH = 16;

    private CommandMark() {}

    /** Zero u64, length u32, CRC32C u32. */
    static void appendChecksum(Bytes command, ByteWriter out) {
        CRC32C crc = new CRC32C();
        crc.update(command.backingArray(), command.backingOffset(), command.length());
        out.u64(0).u32(command.length()).u32((int) crc.getValue());
    }

    static boolean isChecksumOf(Bytes mark, Bytes command) {
        ByteWriter expected = new ByteWriter(LENGTH);
        appendChecksum(command, expected);
        return mark.equals(expected.toBytes());
    }

    /** The mark before engine revision 4: the beginning of the command's SHA-256. */
    public static void appendHash(Bytes command, ByteWriter out) {
        Hash.appendPrefix(command, LENGTH, out);
    }

    public static boolean isHashOf(Bytes mark, Bytes command) {
        return mark.equals(Hash.of(command).bytes().slice(0, LENGTH));
    }
}
