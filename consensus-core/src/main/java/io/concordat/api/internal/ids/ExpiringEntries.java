package io.concordat.api.internal.ids;

import io.concordat.api.KeyedState;
import io.concordat.api.StateRequests;
import io.concordat.api.internal.EngineCall;
import io.concordat.api.internal.PartScope;
import io.concordat.api.internal.ReadAhead;
import io.concordat.api.internal.ReadableState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The entries of {@link StateRequests}, each of which expires a fixed time after it was added. New entries remove
 * expired ones, oldest first, so no timer is needed. Nothing is scanned, because a scan makes a store write its buffer.
 *
 * <pre>
 * entries  key of 16 bytes  u64 time, value
 * queue    u64 number       a page: u64 time of its newest key, then up to 12 keys
 *          empty key        u64 number of the first page, u64 number of the last; absent while both are 0
 * </pre>
 *
 * <p>The layout and the choice of what is removed when decide the replicated state, so no release may change them.
 */
public final class ExpiringEntries {
    static final int KEY_BYTES = 16;

    /** Such a page still counts as a small entry of the heap. */
    private static final int FULL_PAGE = Long.BYTES + 12 * KEY_BYTES;

    // Only for rehearsals, so these may change.
    private static final int LEAST_PAGES_AHEAD = 32;
    private static final int MOST_PAGES_AHEAD = 512;
    private static final int PAGES_PER_REHEARSAL = 3;
    private static final long AHEAD_NANOS = 1_000_000_000;

    private static final Bytes ENDS = Bytes.EMPTY;

    public final KeyedState entries;
    private final KeyedState queue;
    private final String name;
    private final long retentionNanos;

    private record Ends(long first, long last) {}

    public ExpiringEntries(KeyedState state, String name, long retentionNanos) {
        this.entries = PartScope.REQUESTS.in(state, name);
        this.queue = PartScope.REQUEST_QUEUE.in(state, name);
        this.name = name;
        this.retentionNanos = retentionNanos;
    }

    /** Null from the moment at which the entry expires, even if it is still stored. */
    public @Nullable Bytes get(Bytes key, long now) {
        Bytes entry = entries.get(key);
        return entry == null ? null : valueIn(entry, now);
    }

    /** Null if this value of {@link #entries} has expired. */
    public @Nullable Bytes valueIn(Bytes entry, long now) {
        return hasExpired(entry, now) ? null : withoutTime(entry);
    }

    /** Lets a test's report show the next entry. Neither its id nor the type of its reply is stored. */
    public void describe(Bytes key, String id, ReadableState.Decoder value) {
        if (entries instanceof ReadableState inTest) {
            inTest.holdsMap(name, each -> each.equals(key) ? id : each, entry -> value.decode(withoutTime(entry)));
        }
    }

    /** Call it after the command's other writes, so that it can make room for them too. */
    public void add(Bytes key, Bytes value, long now, EngineCall call) {
        if (queue instanceof ReadAhead pages && entries instanceof ReadAhead keys) {
            loadAhead(pages.cursor(ENDS), keys, now);
            entries.put(key, timed(now, value, Bytes.EMPTY));
            return;
        }
        Ends ends = ends();
        Bytes oldest = queue.get(u64(ends.first));
        if (oldest != null && hasExpired(oldest, now)) {
            sweepFirstPage(now);
        }
        entries.put(key, timed(now, value, Bytes.EMPTY));
        enqueue(key, now, ends.last);
        // A refusal would undo the sweep too. So it continues until the command fits, or it frees nothing more.
        long before = Long.MAX_VALUE;
        for (long excess = call.excessGrowth(); excess > 0 && excess < before; excess = call.excessGrowth()) {
            before = excess;
            sweepFirstPage(now);
        }
    }

    /** All rehearsals of a batch would sweep the same page. Instead, each takes further pages that expire soon. */
    private void loadAhead(AtomicLong cursor, ReadAhead keys, long now) {
        Ends ends = ends();
        long first = ends.first;
        // Enough for this batch and the next. A longer lead would only be lost to the next compaction.
        long end = Math.min(ends.last, first + Math.min(MOST_PAGES_AHEAD, LEAST_PAGES_AHEAD + 2L * keys.commands()));
        for (int i = 0; i < PAGES_PER_REHEARSAL; i++) {
            long next = cursor.accumulateAndGet(first, Math::max);
            Bytes page = next < end ? queue.get(u64(next)) : null;
            if (page == null || !hasExpired(page, now + AHEAD_NANOS)) {
                return;
            }
            if (cursor.compareAndSet(next, next + 1)) {
                for (int at = Long.BYTES; at < page.length(); at += KEY_BYTES) {
                    keys.loadSoon(page.slice(at, KEY_BYTES));
                }
            }
        }
    }

    private void enqueue(Bytes key, long now, long last) {
        Bytes number = u64(last);
        Bytes page = queue.get(number);
        Bytes longer = timed(now, page == null ? Bytes.EMPTY : withoutTime(page), key);
        queue.put(number, longer);
        if (longer.length() == FULL_PAGE) {
            setEnds(ends().first, last + 1);
        }
    }

    private void sweepFirstPage(long now) {
        Ends ends = ends();
        Bytes page = queue.get(u64(ends.first));
        if (page == null) {
            return;
        }
        for (int at = Long.BYTES; at < page.length(); at += KEY_BYTES) {
            Bytes key = page.slice(at, KEY_BYTES);
            Bytes entry = entries.get(key);
            // A key that was added again after it had expired is also on a later page.
            if (entry != null && hasExpired(entry, now)) {
                entries.remove(key);
            }
        }
        if (hasExpired(page, now)) {
            queue.remove(u64(ends.first));
            if (ends.first < ends.last) {
                setEnds(ends.first + 1, ends.last);
            }
        }
    }

    private boolean hasExpired(Bytes timed, long now) {
        return now - timed.u64(0) >= retentionNanos;
    }

    private Ends ends() {
        Bytes ends = queue.get(ENDS);
        return ends == null ? new Ends(0, 0) : new Ends(ends.u64(0), ends.u64(Long.BYTES));
    }

    private void setEnds(long first, long last) {
        queue.put(ENDS, Bytes.concat(u64(first), u64(last)));
    }

    private static Bytes timed(long now, Bytes value, Bytes more) {
        return new ByteWriter(Long.BYTES + value.length() + more.length())
                .u64(now)
                .raw(value)
                .raw(more)
                .toBytes();
    }

    private static Bytes withoutTime(Bytes timed) {
        return timed.slice(Long.BYTES, timed.length() - Long.BYTES);
    }

    private static Bytes u64(long number) {
        return new ByteWriter(Long.BYTES).u64(number).toBytes();
    }
}
