package io.concordat.engine.internal.state.legacy;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;

/**
 * Converts between the entries that engine revision 1 kept in the state and the present ones. Each lacked fields of
 * eight bytes, which read as 0. An entry keeps its old format until it is written again.
 */
public final class FirstRevisionEntries {
    private static final Bytes ZERO = Bytes.wrap(new byte[Long.BYTES]);

    /** A session's entry begins with its version. It lacked the index of its OPEN, and the keep-alives at its end. */
    private static final byte OLD_SESSION = 1;

    private static final byte PRESENT_SESSION = 2;
    private static final int OPENED_AT = 1 + 32 + Long.BYTES;

    /** An ended session was only its id. */
    private static final int ID = 16;

    /** The group's facts lacked the time at which failed timers run again. */
    private static final int EXPIRE_AFTER = 1 + 2 * Long.BYTES;

    private static final int FACTS = EXPIRE_AFTER + Hash.LENGTH;

    private FirstRevisionEntries() {}

    /** A stored session of any revision in the present format. */
    public static Bytes presentSession(Bytes stored) {
        return stored.length() > OPENED_AT && stored.get(0) == OLD_SESSION
                ? versioned(PRESENT_SESSION, Bytes.concat(with(stored, OPENED_AT), ZERO))
                : stored;
    }

    public static Bytes oldSession(Bytes present) {
        return versioned(OLD_SESSION, without(present.slice(0, present.length() - Long.BYTES), OPENED_AT));
    }

    /** A stored end of a session of any revision in the present format. */
    public static Bytes presentEnd(Bytes stored) {
        return stored.length() == ID ? with(stored, ID) : stored;
    }

    public static Bytes oldEnd(Bytes present) {
        return without(present, ID);
    }

    public static boolean areOldFacts(Bytes stored) {
        return stored.length() == FACTS;
    }

    /** The stored facts of any revision in the present format. */
    public static Bytes presentFacts(Bytes stored) {
        return areOldFacts(stored) ? with(stored, EXPIRE_AFTER) : stored;
    }

    /** A failed timer stopped the replicas of revision 1, so that revision ends there. */
    public static Bytes oldFacts(Bytes present) {
        return present.u64(EXPIRE_AFTER) == 0 ? without(present, EXPIRE_AFTER) : present;
    }

    private static Bytes with(Bytes entry, int field) {
        return Bytes.concat(entry.slice(0, field), ZERO, from(entry, field));
    }

    private static Bytes without(Bytes entry, int field) {
        return Bytes.concat(entry.slice(0, field), from(entry, field + Long.BYTES));
    }

    private static Bytes versioned(byte version, Bytes entry) {
        return Bytes.concat(Bytes.wrap(new byte[] {version}), from(entry, 1));
    }

    private static Bytes from(Bytes entry, int offset) {
        return entry.slice(offset, entry.length() - offset);
    }
}
