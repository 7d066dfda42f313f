package io.concordat.engine.internal.execution;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.FastHash;

/**
 * What the reply cache stores of a command, to notice that a client has used its number again for another one. A mark
 * protects only that client from its own mistake, so a fast hash is enough: no proof rests on it.
 */
public final class CommandMark {
    public static final int LENGTH = 16;

    /** Sets these marks apart from those of revision 4, which begin with zeros. */
    private static final int FORM = 1;

    private CommandMark() {}

    /** Form u32, length u32, {@link FastHash} u64. */
    static void append(Bytes command, ByteWriter out) {
        out.u32(FORM).u32(command.length()).u64(FastHash.of(command, 0));
    }

    static boolean isMarkOf(Bytes mark, Bytes command) {
        ByteWriter expected = new ByteWriter(LENGTH);
        append(command, expected);
        return mark.equals(expected.toBytes());
    }
}
