package io.concordat.api.internal.rows;

import io.concordat.api.Cursor;
import io.concordat.api.KeyRange;
import io.concordat.api.internal.RangeEnd;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import org.jspecify.annotations.Nullable;

/**
 * The cursors of one selection. A program may store them, so no release may change their layouts.
 *
 * <pre>
 * 8 bytes of a hash, last key   the hash covers the source, the filter, the direction and that key
 * u32, last key                 up to engine revision 10; the number covers only the source
 * </pre>
 *
 * The bounds are not covered, because they may move between two pages, as with {@code before(now)}.
 *
 * @param source the name of the map or index, with the types of its keys
 * @param filter the keys that {@code at} and {@code prefix} have selected, and the direction
 */
public record Cursors(String source, KeyRange filter) {
    private static final int CHECK_BYTES = 8;

    public Cursor after(Bytes last) {
        return new Cursor(Bytes.concat(check(last), last));
    }

    public Cursor ofTenthRevisionAfter(Bytes last) {
        return new Cursor(Bytes.concat(tenthRevisionMark(), last));
    }

    /** Null if the cursor is damaged, or does not belong to this selection. */
    public @Nullable Bytes lastKeyIn(Bytes position) {
        if (position.length() >= CHECK_BYTES) {
            Bytes last = position.slice(CHECK_BYTES, position.length() - CHECK_BYTES);
            if (position.slice(0, CHECK_BYTES).equals(check(last))) {
                return last;
            }
        }
        Bytes last = lastKeyOfTenthRevisionIn(position);
        return last != null && last.compareTo(filter.start()) >= 0 && RangeEnd.isAbove(filter, last) ? last : null;
    }

    public @Nullable Bytes lastKeyOfTenthRevisionIn(Bytes position) {
        boolean fits = position.length() >= Integer.BYTES
                && position.slice(0, Integer.BYTES).equals(tenthRevisionMark());
        return fits ? position.slice(Integer.BYTES, position.length() - Integer.BYTES) : null;
    }

    private Bytes check(Bytes last) {
        Bytes end = filter.end();
        Bytes selection = new ByteWriter(64)
                .sized(Bytes.utf8(source))
                .sized(filter.start())
                .sized(end == null ? Bytes.EMPTY : end)
                .flag(filter.isReversed())
                .toBytes();
        return Hash.of(selection, last).bytes().slice(0, CHECK_BYTES);
    }

    private Bytes tenthRevisionMark() {
        return new ByteWriter(Integer.BYTES).u32(source.hashCode()).toBytes();
    }
}
