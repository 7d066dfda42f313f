package io.concordat.simulation.internal.machines;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.runtime.HostRuntime.RandomSource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes or removes consecutive rows. The reply is a checksum of what it has found there.
 *
 * @param flags any of the constants
 * @param seed the seed of the values
 */
record TableCommand(int flags, int first, int count, long seed) {
    static final int REMOVES = 1;

    /** Counts rows between its writes, which moves the earlier ones from the write buffer into the tree. */
    static final int COUNTS = 2;

    static final int FAILS = 4;

    /** What the machine answers to {@code keyedOnly} and to {@code rolledBack}. Each leads to another kind of undo. */
    static final int KEYED_ONLY = 8;

    static final int STAYS_IN_USE = 16;

    /** No command of the registers begins with it. */
    static final int MARK = 0x7f;

    private static final int LENGTH = 15;
    private static final int MOST_ROWS = 6;

    static TableCommand draw(Table table, RandomSource random) {
        int flags = (random.chance(table.filled() ? 0.15 : 0.3) ? REMOVES : 0)
                | (random.chance(0.3) ? COUNTS : 0)
                | (random.chance(table.failing()) ? FAILS : 0)
                | (random.chance(0.5) ? KEYED_ONLY : 0)
                | (random.chance(0.5) ? STAYS_IN_USE : 0);
        return new TableCommand(flags, random.below(table.rows()), 1 + random.below(MOST_ROWS), random.nextLong());
    }

    Bytes encode() {
        return new ByteWriter(LENGTH)
                .u8(MARK)
                .u8(flags)
                .u32(first)
                .u8(count)
                .u64(seed)
                .toBytes();
    }

    /** Null for other commands. */
    static @Nullable TableCommand decode(Bytes bytes) {
        try {
            return bytes.length() == LENGTH && bytes.get(0) == MARK
                    ? ByteReader.all(
                            bytes.slice(1, LENGTH - 1), in -> new TableCommand(in.u8(), in.u32(), in.u8(), in.u64()))
                    : null;
        } catch (MalformedException e) {
            throw new IllegalStateException("it has the right length", e);
        }
    }

    boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** A hostile client may have changed any field. */
    Bytes run(Table table, TableRows rows, int revision) {
        long found = 0;
        for (int i = 0; i < Math.min(count, MOST_ROWS); i++) {
            int row = Math.floorMod(first + i, table.rows());
            found = 31 * found + Objects.hashCode(rows.get(row));
            rows.set(row, has(REMOVES) ? null : table.value(seed + i));
            if (has(COUNTS) && i == count / 2) {
                found += rows.count(Math.max(0, row - MOST_ROWS), row + MOST_ROWS);
            }
        }
        if (has(FAILS) && table.failsIn(revision)) {
            throw new IntendedFailure();
        }
        return new ByteWriter(8).u64(found).toBytes();
    }
}
