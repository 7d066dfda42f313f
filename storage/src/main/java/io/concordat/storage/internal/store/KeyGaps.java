package io.concordat.storage.internal.store;

import io.concordat.api.KeyRange;
import io.concordat.bytes.Bytes;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Ranges in which one version of a database has no entry. RocksDB steps over each removed key until a compaction drops
 * it, so a queue would take quadratic time if scans did not skip these. Forgetting a gap costs only time. Immutable.
 */
final class KeyGaps {
    private static final int MOST_GAPS = 256;
    private static final int LONGEST_KEY = 1_024;

    /** By their starts. They neither overlap nor touch. */
    private final NavigableMap<Bytes, KeyRange> gaps;

    KeyGaps() {
        this(new TreeMap<>());
    }

    private KeyGaps(NavigableMap<Bytes, KeyRange> gaps) {
        this.gaps = gaps;
    }

    /** What a scan has to read of {@code range}, if it skips the gap in which it begins; null for nothing. */
    @Nullable
    KeyRange skip(KeyRange range) {
        KeyRange gap = firstIn(range);
        return gap != null && isEmpty(ahead(range, gap)) ? beyond(range, gap) : range;
    }

    /** The part of {@code range} that a scan reads before it meets a gap. */
    KeyRange untilGap(KeyRange range) {
        KeyRange gap = firstIn(range);
        return gap == null ? range : ahead(range, gap);
    }

    private @Nullable KeyRange firstIn(KeyRange range) {
        Bytes end = range.end();
        if (range.isReversed()) {
            return value(end == null ? gaps.lastEntry() : gaps.lowerEntry(end));
        }
        KeyRange around = around(gaps, range.start());
        return around != null ? around : value(gaps.higherEntry(range.start()));
    }

    private static KeyRange ahead(KeyRange range, KeyRange part) {
        Bytes end = part.end();
        if (!range.isReversed()) {
            return range.before(part.start());
        }
        return end == null ? range.before(range.start()) : range.from(end);
    }

    /** What a scan of {@code range} reads after {@code part}; null for nothing. */
    static @Nullable KeyRange beyond(KeyRange range, KeyRange part) {
        KeyRange rest = ahead(range.reversed(), part).reversed();
        return isEmpty(rest) ? null : rest;
    }

    /** Adds a range without entries, which overlaps no gap. */
    KeyGaps with(KeyRange empty) {
        if (!isWorthKeeping(empty)) {
            return this;
        }
        NavigableMap<Bytes, KeyRange> next = new TreeMap<>(gaps);
        KeyRange below = value(next.lowerEntry(empty.start()));
        Bytes start = below != null && empty.start().equals(below.end()) ? below.start() : empty.start();
        Bytes end = empty.end();
        KeyRange above = end == null ? null : next.remove(end);
        end = above == null ? end : above.end();
        next.remove(start);
        if (next.size() >= MOST_GAPS) {
            next.clear();
        }
        // The caller may reuse the arrays of its range.
        KeyRange open = KeyRange.all().from(Bytes.wrap(start.toArray()));
        next.put(open.start(), end == null ? open : open.before(Bytes.wrap(end.toArray())));
        return new KeyGaps(next);
    }

    /** The gaps after a write. It is always a new object, so that identity tells the versions apart. */
    KeyGaps after(Map<Bytes, @Nullable Bytes> changes) {
        NavigableMap<Bytes, KeyRange> copy = null;
        for (Map.Entry<Bytes, @Nullable Bytes> change : changes.entrySet()) {
            KeyRange split = change.getValue() == null ? null : around(copy == null ? gaps : copy, change.getKey());
            if (split != null) {
                copy = copy == null ? new TreeMap<>(gaps) : copy;
                copy.remove(split.start());
                keep(copy, split.before(change.getKey()));
                keep(copy, split.after(change.getKey()));
            }
        }
        return new KeyGaps(copy == null ? gaps : copy);
    }

    private static void keep(NavigableMap<Bytes, KeyRange> gaps, KeyRange gap) {
        if (gaps.size() < MOST_GAPS && isWorthKeeping(gap)) {
            gaps.put(gap.start(), gap);
        }
    }

    private static boolean isWorthKeeping(KeyRange gap) {
        Bytes end = gap.end();
        return !isEmpty(gap) && gap.start().length() <= LONGEST_KEY && (end == null || end.length() <= LONGEST_KEY);
    }

    private static @Nullable KeyRange around(NavigableMap<Bytes, KeyRange> gaps, Bytes key) {
        KeyRange gap = value(gaps.floorEntry(key));
        return gap == null || isEmpty(gap.from(key)) ? null : gap;
    }

    private static boolean isEmpty(KeyRange range) {
        Bytes end = range.end();
        return end != null && end.compareTo(range.start()) <= 0;
    }

    private static @Nullable KeyRange value(Map.@Nullable Entry<Bytes, KeyRange> entry) {
        return entry == null ? null : entry.getValue();
    }
}
