package io.concordat.api.internal.index;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/**
 * How far an index agrees with its map. It is a part of the replicated state, so no release may change its layout.
 *
 * @param version the version of the machine for which this holds
 * @param next the key from which the phase continues: an entry's in {@code CLEARING}, a row's in {@code FILLING}
 * @param intact whether the index was complete under the version before, and no difference has been found yet
 * @param failedRow the key of the row at which the last step has ended with that {@code obstacle}
 * @param retryNanos when the next step is due
 */
record IndexProgress(
        Phase phase, String version, Bytes next, boolean intact, Obstacle obstacle, Bytes failedRow, long retryNanos) {
    enum Phase {
        /** Removes the entries that no row gives. */
        CLEARING,
        /** Adds the entries that are missing. */
        FILLING,
        COMPLETE,
        /** The machine has no such index any more, and its entries are being removed. */
        DROPPING
    }

    enum Obstacle {
        NONE,
        DUPLICATE,
        EXCEPTION,
        STATE_FULL
    }

    static IndexProgress at(Phase phase, String version, Bytes next, boolean intact) {
        return new IndexProgress(phase, version, next, intact, Obstacle.NONE, Bytes.EMPTY, 0);
    }

    IndexProgress failedAt(Bytes row, Obstacle why, long retryAt) {
        return new IndexProgress(phase, version, next, false, why, row, retryAt);
    }

    @SuppressWarnings("EnumOrdinal") // Constants are only appended.
    Bytes encode() {
        return new ByteWriter(32)
                .u8(phase.ordinal())
                .sized(Bytes.utf8(version))
                .sized(next)
                .flag(intact)
                .u8(obstacle.ordinal())
                .sized(failedRow)
                .u64(retryNanos)
                .toBytes();
    }

    static IndexProgress decode(Bytes stored) {
        int most = stored.length();
        try {
            return ByteReader.all(
                    stored,
                    in -> new IndexProgress(
                            Phase.values()[in.u8()],
                            in.sized(most).toUtf8(),
                            in.sized(most),
                            in.flag(),
                            Obstacle.values()[in.u8()],
                            in.sized(most),
                            in.u64()));
        } catch (MalformedException e) {
            throw new IllegalStateException("the progress of an index cannot be read: " + e.getMessage(), e);
        }
    }
}
