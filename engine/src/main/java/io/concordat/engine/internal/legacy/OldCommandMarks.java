package io.concordat.engine.internal.legacy;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.execution.CommandMark;
import java.util.zip.CRC32C;

/** The {@link CommandMark}s of earlier engine revisions. */
final class OldCommandMarks {
    private OldCommandMarks() {}

    /** Whether any earlier revision gives {@code command} this {@code mark}. */
    static boolean isMarkOf(Bytes mark, Bytes command) {
        return isChecksumOf(mark, command) || isHashOf(mark, command);
    }

    /** Revision 4: zero u64, length u32, CRC32C u32. */
    static void appendChecksum(Bytes command, ByteWriter out) {
        CRC32C crc = new CRC32C();
        crc.update(command.backingArray(), command.backingOffset(), command.length());
        out.u64(0).u32(command.length()).u32((int) crc.getValue());
    }

    private static boolean isChecksumOf(Bytes mark, Bytes command) {
        ByteWriter expected = new ByteWriter(CommandMark.LENGTH);
        appendChecksum(command, expected);
        return mark.equals(expected.toBytes());
    }

    /** Before revision 4: the beginning of the command's SHA-256. */
    static void appendHash(Bytes command, ByteWriter out) {
        Hash.appendPrefix(command, CommandMark.LENGTH, out);
    }

    static boolean isHashOf(Bytes mark, Bytes command) {
        return mark.equals(Hash.of(command).bytes().slice(0, CommandMark.LENGTH));
    }
}
