package io.concordat.api.internal;

import io.concordat.api.KeyRange;
import io.concordat.bytes.Bytes;

/** The upper bound of a {@link KeyRange}, which is exclusive and may be absent. */
public final class RangeEnd {
    private RangeEnd() {}

    public static boolean isAbove(KeyRange range, Bytes key) {
        Bytes end = range.end();
        return end == null || key.compareTo(end) < 0;
    }
}
