package io.concordat.api.internal.rows;

import io.concordat.api.KeyRange;
import io.concordat.api.Rows;
import io.concordat.api.internal.RangeEnd;
import io.concordat.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The entries that {@link Rows} have selected.
 *
 * @param range all conditions together
 * @param filter only those of {@code at} and {@code prefix}, with the direction
 * @param first the greatest key that was given as the start; null if there was none
 * @param last the least key that was given as the end; null if there was none
 */
public record Selection(KeyRange range, KeyRange filter, @Nullable Bytes first, @Nullable Bytes last) {
    public static final Selection ALL = new Selection(KeyRange.all(), KeyRange.all(), null, null);

    public Selection within(KeyRange other) {
        return new Selection(intersection(range, other), intersection(filter, other), first, last);
    }

    private static KeyRange intersection(KeyRange one, KeyRange other) {
        Bytes end = other.end();
        KeyRange from = one.from(other.start());
        return end == null ? from : from.before(end);
    }

    public Selection startingAt(Bytes key, KeyRange narrowed) {
        return new Selection(narrowed, filter, first == null || key.compareTo(first) > 0 ? key : first, last);
    }

    public Selection endingAt(Bytes key, KeyRange narrowed) {
        return new Selection(narrowed, filter, first, last == null || key.compareTo(last) < 0 ? key : last);
    }

    public Selection reversed() {
        return new Selection(range.reversed(), filter.reversed(), first, last);
    }

    public boolean isCrossed() {
        return first != null && last != null && first.compareTo(last) > 0;
    }

    /** Whether {@code key} comes after all selected keys, in the order of reading. */
    public boolean endsBefore(Bytes key) {
        return range.isReversed() ? key.compareTo(range.start()) < 0 : !RangeEnd.isAbove(range, key);
    }

    /** What follows {@code key} in the order of reading. */
    public KeyRange following(Bytes key) {
        return range.isReversed() ? range.before(key) : range.after(key);
    }
}
