package io.concordat.simulation.internal.machines;

import io.concordat.bytes.Bytes;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Values by the number of their row. */
interface TableRows {
    @Nullable
    Bytes get(int row);

    /** Null removes the row. */
    void set(int row, @Nullable Bytes value);

    /** How many rows exist from {@code first} to before {@code end}. */
    default long count(int first, int end) {
        return IntStream.range(first, end).filter(row -> get(row) != null).count();
    }
}
