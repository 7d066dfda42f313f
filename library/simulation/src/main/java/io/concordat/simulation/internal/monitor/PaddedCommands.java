package io.concordat.simulation.internal.monitor;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/**
 * What simulated clients put in front of a command: an id, and for a large command padding. The state machine under
 * test gets neither, so any machine can have large commands.
 */
public final class PaddedCommands {
    /** The id of a command that no correct client has sent. */
    private static final long HOSTILE = -1;

    /** A bit of the id, below its first byte, which stays zero. */
    private static final long PADDED = 1L << 55;

    private PaddedCommands() {}

    public static Bytes of(long id, int padding, Bytes command) {
        ByteWriter out = new ByteWriter(16 + padding + command.length());
        if (padding == 0) {
            out.u64(id);
        } else {
            out.u64(id | PADDED).u32(padding).raw(Bytes.wrap(new byte[padding]));
        }
        return out.raw(command).toBytes();
    }

    public static long id(Bytes sent) {
        try {
            return new ByteReader(sent).u64() & ~PADDED;
        } catch (MalformedException e) {
            return HOSTILE;
        }
    }

    /** Empty if an adversary has cut it off. */
    public static Bytes command(Bytes sent) {
        try {
            ByteReader in = new ByteReader(sent);
            if ((in.u64() & PADDED) != 0) {
                in.raw(in.u32());
            }
            return in.raw(in.remaining());
        } catch (MalformedException e) {
            return Bytes.EMPTY;
        }
    }

    /** Such a command begins with the length of a name. An id begins with a zero. */
    public static boolean isForService(Bytes command) {
        return !command.isEmpty() && command.get(0) != 0;
    }
}
