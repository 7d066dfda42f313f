package io.concordat.api;

import io.concordat.api.internal.AnswerSize;
import io.concordat.api.internal.Keys;
import io.concordat.api.internal.LayoutFormat;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.rows.Cursors;
import io.concordat.api.internal.rows.RowSource;
import io.concordat.api.internal.rows.Selection;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A selection of a map's values, in the order of a key: that of an {@link Index}, or the map's {@linkplain
 * SortedStateMap#rows own}. Each bound gives a narrower selection. Nothing is read before a method asks for rows.
 * A start that lies behind the end throws {@link InvalidSelectionException}.
 *
 * <pre>{@code Page<Job> page = byState.prefix(tenant, DEAD).page(cursor, 100);}</pre>
 *
 * @param <I> the key that orders the rows
 * @param <V> the values
 */
public sealed class Rows<I, V> permits Index {
    // The limits of a page decide the results of commands, so only a new engine revision may change them.
    /** A caller that asks for more means all rows, and might not notice that its page has ended early. */
    private static final int MOST_ROWS_OF_A_PART = 100_000;

    private final RowSource<I, V> source;
    private final Selection selection;

    Rows(RowSource<I, V> source) {
        this(source, Selection.ALL);
    }

    private Rows(RowSource<I, V> source, Selection selection) {
        this.source = source;
        this.selection = selection;
        if (selection.isCrossed() && isChecked() && mayRefuse()) {
            throw new InvalidSelectionException("the bounds are crossed: in the order of " + source.name()
                    + ", the key of from or after lies behind that of before or through. Exchange them. A"
                    + " @Descending component begins with its greatest value, and reversed() does not"
                    + " change that order");
        }
    }

    private boolean isChecked() {
        return !OpenCall.isBefore(Revisions.CHECKED_SELECTIONS, source.state());
    }

    /** Where an exception would stop the member, a client's bounds must not cause one. */
    private boolean mayRefuse() {
        Schema schema = OpenCall.schemaOf(source.state());
        return schema == null || !schema.host().stopsOnFailure().getAsBoolean();
    }

    private Bytes encode(I key) {
        return Keys.encode(source.keys(), Objects.requireNonNull(key, "key"), source.state());
    }

    /** The rows with this key. */
    public Rows<I, V> at(I key) {
        return new Rows<>(source, selection.within(source.rangeOf(encode(key))));
    }

    /** The rows whose key is a record that begins with these components. */
    public Rows<I, V> prefix(Object... leading) {
        if (!(source.keys() instanceof KeyCodec<I> keys)) {
            throw new IllegalArgumentException("the keys of " + source.name() + " have no components");
        }
        return new Rows<>(source, selection.within(keys.prefix(leading)));
    }

    /** Without the rows that come before {@code key} in the order of the keys. */
    public Rows<I, V> from(I key) {
        Bytes bound = encode(key);
        return new Rows<>(source, selection.startingAt(bound, selection.range().from(bound)));
    }

    /** As {@link #from}, and without the rows at {@code key}. */
    public Rows<I, V> after(I key) {
        Bytes bound = encode(key);
        Bytes end = source.rangeOf(bound).end();
        KeyRange range = selection.range();
        return new Rows<>(source, selection.startingAt(bound, end == null ? range.limit(0) : range.from(end)));
    }

    /** As {@link #through}, and without the rows at {@code key}. */
    public Rows<I, V> before(I key) {
        Bytes bound = encode(key);
        return new Rows<>(source, selection.endingAt(bound, selection.range().before(bound)));
    }

    /** Without the rows that come after {@code key} in the order of the keys. */
    public Rows<I, V> through(I key) {
        Bytes bound = encode(key);
        Bytes end = source.rangeOf(bound).end();
        KeyRange range = selection.range();
        return new Rows<>(source, selection.endingAt(bound, end == null ? range : range.before(end)));
    }

    /** The same rows in the opposite order. */
    public Rows<I, V> reversed() {
        return new Rows<>(source, selection.reversed());
    }

    /** No row is read. */
    public long count() {
        return source.entries().count(selection.range());
    }

    /** Null if there is no row. */
    public @Nullable V first() {
        Map.Entry<Bytes, Bytes> first = source.entries().first(selection.range());
        return first == null ? null : decode(source.rowOf(first.getKey(), first.getValue(), source.state()));
    }

    /** A copy of the first rows, so the caller may change the map while it goes through them. */
    public List<V> first(int most) {
        List<V> rows = new ArrayList<>();
        source.entries()
                .scan(
                        selection.range().limit(most),
                        (key, value) -> rows.add(decode(source.rowOf(key, value, source.state()))));
        return rows;
    }

    /**
     * Visits each row once, as it is at this call, without copying the rows. The visitor may write to the map, and even
     * change the keys that order these rows; the visit does not see that.
     */
    public void forEach(Consumer<? super V> visitor) {
        View entries = source.entries();
        try (View rows = source.state().freeze()) {
            entries.scan(selection.range(), (key, value) -> {
                visitor.accept(decode(source.rowOf(key, value, rows)));
                return true;
            });
        }
    }

    private V decode(Map.Entry<Bytes, Bytes> row) {
        return source.decode(row.getKey(), row.getValue());
    }

    /**
     * The next rows after {@code cursor}, which is {@link Cursor#START} or null, or comes from the page before. A page
     * has fewer than {@code most} rows if more would not fit into an answer, so only {@link Page#next} tells whether it
     * is the last one. A row whose key changes between two pages can be repeated or missed; to change rows while you go
     * through them, use {@link #forEach}.
     *
     * @throws InvalidSelectionException if {@code most} is below 1; if it is above 100,000, which stands for all rows,
     *     and those do not fit; or if the cursor is damaged, belongs to another index, prefix or direction, or lies
     *     beyond the end of this selection
     */
    public Page<V> page(@Nullable Cursor cursor, int most) {
        boolean checked = isChecked();
        if (most < 1) {
            throw invalid("a page has at least one row, not " + most, checked);
        }
        Cursors cursors =
                new Cursors(source.name() + LayoutFormat.typesIn(source.keys().describeFormat()), selection.filter());
        boolean wantsAll = most > MOST_ROWS_OF_A_PART;
        // The rest of an answer is left to the reply around the page.
        long room = AnswerSize.bytes() / 4L * (wantsAll ? 4 : 3);
        PageScan scan = new PageScan(most, checked && (!wantsAll || mayRefuse()) ? room : Long.MAX_VALUE);
        View entries = source.entries();
        entries.scan(
                rest(cursor == null ? Bytes.EMPTY : cursor.position(), cursors, checked)
                        .limit(most + 1L),
                scan);
        scan.allowForGrowth();
        if (!scan.hasMore) {
            return new Page<>(scan.rows, Optional.empty());
        } else if (wantsAll && scan.rows.size() < most) {
            throw new InvalidSelectionException("a page of " + most + " rows of " + source.name() + " does not fit"
                    + " into an answer. Ask for at most " + MOST_ROWS_OF_A_PART
                    + ", and follow the cursor of each page");
        }
        return new Page<>(
                scan.rows,
                Optional.of(checked ? cursors.after(scan.last()) : cursors.ofTenthRevisionAfter(scan.last())));
    }

    private KeyRange rest(Bytes position, Cursors cursors, boolean checked) {
        if (position.isEmpty()) {
            return selection.range();
        }
        Bytes last = checked ? cursors.lastKeyIn(position) : cursors.lastKeyOfTenthRevisionIn(position);
        if (last == null || (checked && selection.endsBefore(last))) {
            String advice =
                    checked ? " with this selection and direction, or is damaged. Begin with the first page" : "";
            throw invalid("this cursor does not come from a page of " + source.name() + advice, checked);
        }
        return selection.following(last);
    }

    private static IllegalArgumentException invalid(String message, boolean checked) {
        return checked ? new InvalidSelectionException(message) : new IllegalArgumentException(message);
    }

    /** Collects the rows of a page. It always takes the first one, so that the pages reach their end. */
    private final class PageScan implements View.Visitor {
        /**
         * The least size that a row counts for when deciding whether the page may be large. The names of new components
         * can dwarf a short row.
         */
        private static final int LEAST_BYTES = 256;

        private final List<V> rows = new ArrayList<>();
        private final List<Bytes> keys = new ArrayList<>();
        private final int most;
        private final long wholeRoom;
        private long room;
        private boolean hasMore;

        PageScan(int most, long room) {
            this.most = most;
            this.wholeRoom = room;
            this.room = room;
        }

        Bytes last() {
            return keys.get(rows.size() - 1);
        }

        /** Rows of an earlier version get the new components in a reply. Only a large page is worth measuring. */
        void allowForGrowth() {
            if (Math.max(wholeRoom - room, (long) rows.size() * LEAST_BYTES) < wholeRoom / 4) {
                return;
            }
            long left = wholeRoom;
            for (int at = 0; at < rows.size(); at++) {
                left -= source.lengthOf(rows.get(at));
                if (at > 0 && left < keys.get(at).length()) {
                    rows.subList(at, rows.size()).clear();
                    hasMore = true;
                }
            }
        }

        @Override
        public boolean visit(Bytes key, Bytes value) {
            hasMore = rows.size() == most;
            if (!hasMore) {
                Map.Entry<Bytes, Bytes> row = source.rowOf(key, value, source.state());
                room -= row.getValue().length();
                // The key would be in the cursor.
                hasMore = room < key.length() && !rows.isEmpty();
                if (!hasMore) {
                    keys.add(key);
                    rows.add(decode(row));
                }
            }
            return !hasMore;
        }
    }
}
