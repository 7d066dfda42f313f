package io.concordat.etcd.internal.state;

import io.concordat.bytes.Bytes;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The union of some ranges of keys. Immutable. */
final class RangeSet {
    /** No two of them overlap. */
    private final TreeMap<Bytes, KeyRange> byFirstKey = new TreeMap<>();

    RangeSet(Stream<KeyRange> ranges) {
        ranges.sorted(Comparator.comparing(KeyRange::from)).forEachOrdered(range -> {
            KeyRange before = around(range.from());
            Bytes end = before == null ? null : before.to();
            if (before == null) {
                byFirstKey.put(range.from(), range);
            } else if (end != null && range.endsAfter(end)) {
                byFirstKey.put(before.from(), new KeyRange(before.from(), range.to()));
            }
        });
    }

    /** The range that contains {@code key}; null if there is none. */
    @Nullable
    KeyRange around(Bytes key) {
        Map.Entry<Bytes, KeyRange> floor = byFirstKey.floorEntry(key);
        return floor != null && floor.getValue().endsAfter(key) ? floor.getValue() : null;
    }
}
