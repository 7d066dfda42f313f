package io.concordat.simulation.internal.machines;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.runtime.HostRuntime.RandomSource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Asks for a checksum of one row, and how many of the next rows exist. */
record TableQuery(int row) {
    private static final int LENGTH = 9;
    private static final int COUNTED = 8;

    static TableQuery draw(Table table, RandomSource random) {
        return new TableQuery(random.below(table.rows()));
    }

    Bytes encode() {
        return new ByteWriter(LENGTH).u8(TableCommand.MARK).u64(row).toBytes();
    }

    /** Null for other queries. */
    static @Nullable TableQuery decode(Table table, Bytes bytes) {
        return bytes.length() == LENGTH && bytes.get(0) == TableCommand.MARK
                ? new TableQuery(Math.floorMod(bytes.u64(1), table.rows()))
                : null;
    }

    Bytes run(TableRows rows) {
        return new ByteWriter(12)
                .u32(Objects.hashCode(rows.get(row)))
                .u64(rows.count(row, row + COUNTED))
                .toBytes();
    }
}
