package io.concordat.services.internal.legacy.formats;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/**
 * Converts between the records of holds and waiters that engine revision 1 stored and the present ones. Acquisitions
 * had no numbers then, and a waiter named no client. A record keeps its old format until it is written again.
 */
public final class FirstRevisionLockRecords {
    /** The size of the lock and the permits of the hold, with which both formats begin. */
    private static final int HEAD = 2 * Integer.BYTES;

    /** The fence, the start, the time to live and the deadline. The number of levels stood before them. */
    private static final int LEASE = 4 * Long.BYTES;

    private static final int HOLD = HEAD + Integer.BYTES + LEASE;
    private static final int MOST_LEVELS = 64 << 10;
    private static final int SESSION = 16;

    private FirstRevisionLockRecords() {}

    public static Bytes oldHold(Bytes present) {
        return Bytes.concat(
                present.slice(0, HEAD), present.slice(HEAD + LEASE, Integer.BYTES), present.slice(HEAD, LEASE));
    }

    /** A stored hold of any revision in the present format. */
    public static Bytes presentHold(Bytes stored) throws MalformedException {
        if (stored.length() != HOLD) {
            return stored;
        }
        ByteReader in = new ByteReader(stored);
        Bytes head = in.raw(HEAD);
        int levels = in.u32();
        if (levels < 0 || levels > MOST_LEVELS) {
            throw new MalformedException("a hold with " + levels + " levels");
        }
        return new ByteWriter(HOLD + Long.BYTES * levels)
                .raw(head)
                .raw(in.raw(LEASE))
                .u32(levels)
                .raw(Bytes.wrap(new byte[Long.BYTES * levels]))
                .toBytes();
    }

    public static Bytes oldWaiter(Bytes present, Bytes client) {
        return present.slice(0, present.length() - Long.BYTES - client.length());
    }

    /** A stored waiter of any revision in the present format. The asking session stands in for a missing client. */
    public static Bytes presentWaiter(Bytes stored) throws MalformedException {
        ByteReader in = new ByteReader(stored);
        in.sized(stored.length()); // the lock's name
        in.raw(Integer.BYTES + SESSION); // its size, and the owner's session
        in.sized(stored.length()); // the owner's label
        in.u64(); // the entry of the queue
        Bytes asker = in.raw(SESSION);
        in.raw(Integer.BYTES + 3 * Long.BYTES); // permits, time to live, start and deadline
        return switch (in.remaining()) {
            case 0 -> Bytes.concat(stored, Bytes.wrap(new byte[Long.BYTES]), asker);
            case Long.BYTES -> Bytes.concat(stored, asker);
            default -> stored;
        };
    }
}
