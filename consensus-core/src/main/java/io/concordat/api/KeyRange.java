package io.concordat.api;

import io.concordat.api.internal.RangeEnd;
import io.concordat.api.internal.WholeText;
import io.concordat.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Which keys to read, in which order, and how many at most. Keys are ordered as unsigned bytes; texts stand for their
 * UTF-8 bytes. Each bound narrows the range. Immutable.
 *
 * <pre>{@code KeyRange.prefix("order/").after(lastSeen).limit(100)}</pre>
 */
public final class KeyRange {
    private static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null, Long.MAX_VALUE, false, false);
    private static final Bytes ZERO = Bytes.wrap(new byte[1]);

    private final Bytes start;
    private final @Nullable Bytes end;
    private final long limit;
    private final boolean reversed;
    private final boolean boundedByText;

    private KeyRange(Bytes start, @Nullable Bytes end, long limit, boolean reversed, boolean boundedByText) {
        this.start = start;
        this.end = end;
        this.limit = limit;
        this.reversed = reversed;
        this.boundedByText = boundedByText;
    }

    public static KeyRange all() {
        return ALL;
    }

    /** The keys that begin with {@code prefix}. */
    public static KeyRange prefix(Bytes prefix) {
        return new KeyRange(prefix, above(prefix), Long.MAX_VALUE, false, false);
    }

    public static KeyRange prefix(String prefix) {
        return prefix(WholeText.utf8(prefix)).boundedBy(prefix);
    }

    /** The least key above all that begin with {@code prefix}; null if there is none. */
    private static @Nullable Bytes above(Bytes prefix) {
        int length = prefix.length();
        while (length > 0 && prefix.get(length - 1) == (byte) 0xff) {
            length--;
        }
        if (length == 0) {
            return null;
        }
        byte[] next = prefix.slice(0, length).toArray();
        next[length - 1]++;
        return Bytes.wrap(next);
    }

    /** Without the keys below {@code key}. */
    public KeyRange from(Bytes key) {
        return key.compareTo(start) > 0 ? new KeyRange(key, end, limit, reversed, boundedByText) : this;
    }

    public KeyRange from(String key) {
        return from(WholeText.utf8(key)).boundedBy(key);
    }

    /** Without {@code key} and those below it. */
    public KeyRange after(Bytes key) {
        return from(Bytes.concat(key, ZERO));
    }

    public KeyRange after(String key) {
        return after(WholeText.utf8(key)).boundedBy(key);
    }

    /** Without {@code key} and those above it. */
    public KeyRange before(Bytes key) {
        return RangeEnd.isAbove(this, key) ? new KeyRange(start, key, limit, reversed, boundedByText) : this;
    }

    public KeyRange before(String key) {
        return before(WholeText.utf8(key)).boundedBy(key);
    }

    /** Without the keys above {@code key}. */
    public KeyRange through(Bytes key) {
        return before(Bytes.concat(key, ZERO));
    }

    public KeyRange through(String key) {
        return through(WholeText.utf8(key)).boundedBy(key);
    }

    /** Only the first {@code most} keys, in the order of reading. */
    public KeyRange limit(long most) {
        if (most < 0) {
            throw new IllegalArgumentException("a limit cannot be negative: " + most);
        }
        return new KeyRange(start, end, Math.min(limit, most), reversed, boundedByText);
    }

    /** The same bounds, read in the opposite order. */
    public KeyRange reversed() {
        return new KeyRange(start, end, limit, !reversed, boundedByText);
    }

    /** The same range of the keys that have {@code prefix} in front. */
    public KeyRange under(Bytes prefix) {
        return new KeyRange(
                Bytes.concat(prefix, start),
                end == null ? above(prefix) : Bytes.concat(prefix, end),
                limit,
                reversed,
                boundedByText);
    }

    /** The least key that may belong to the range. */
    public Bytes start() {
        return start;
    }

    /** The least key above the range; null if it has no upper bound. */
    public @Nullable Bytes end() {
        return end;
    }

    /** {@link Long#MAX_VALUE} for none. */
    public long limit() {
        return limit;
    }

    /** Whether the greatest key comes first. */
    public boolean isReversed() {
        return reversed;
    }

    /** A text with a zero is probably an encoded key that a program has passed around as text. */
    private KeyRange boundedBy(String text) {
        return text.isEmpty() || text.indexOf('\0') >= 0 ? this : new KeyRange(start, end, limit, reversed, true);
    }

    boolean isBoundedByText() {
        return boundedByText;
    }

    /** What all keys of the range begin with, as far as the bounds show it. */
    Bytes commonPrefix() {
        int length = 0;
        while (end != null && length < Math.min(start.length(), end.length()) && start.get(length) == end.get(length)) {
            length++;
        }
        if (length < start.length() && end != null && end.equals(above(start.slice(0, length + 1)))) {
            length++;
        }
        return start.slice(0, length);
    }

    @Override
    public String toString() {
        return "[" + start + ", " + (end == null ? "" : end) + ")" + (reversed ? " reversed" : "")
                + (limit == Long.MAX_VALUE ? "" : " limit " + limit);
    }
}
