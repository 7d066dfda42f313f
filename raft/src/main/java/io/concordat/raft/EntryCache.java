package io.concordat.raft;

import io.concordat.batch.LogEntry;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The newest entries, bounded by the heap they take: older ones are read from disk, so that a slow follower costs no
 * more. Entries that are not yet durable always stay, because they could not be read back.
 */
final class EntryCache {
    private static final int SPARE_ENTRIES = 1_024;
    private static final int SPARE_PART = 8;

    private final TreeMap<Long, Cached> entries = new TreeMap<>();
    private int maxBytes;
    private long last;
    private long bytes;

    /** {@code end}: a running sum of the sizes of entries, up to this one. */
    private record Cached(LogEntry entry, long end) {
        long heapBytes() {
            return entry.batch().heapBytes();
        }
    }

    EntryCache(long lastIndex, int maxBytes) {
        this.maxBytes = maxBytes;
        this.last = lastIndex;
    }

    void append(LogEntry entry, long durable) {
        Invariant.check(entry.index() == last + 1, "entry %d cached after %d", entry.index(), last);
        Cached before = entries.get(last);
        last++;
        entries.put(last, new Cached(entry, (before == null ? 0 : before.end()) + entry.size()));
        bytes += entry.batch().heapBytes();
        evict(durable);
    }

    void resize(int bound, long durable) {
        maxBytes = bound;
        evict(durable);
    }

    /** Drops the oldest durable entries until the bound holds. */
    void evict(long durable) {
        while (bytes > maxBytes && !entries.isEmpty() && entries.firstKey() <= durable) {
            bytes -= entries.pollFirstEntry().getValue().heapBytes();
        }
    }

    /** No member needs the durable entries before {@code index}. A few stay, for followers after the next election. */
    void release(long index) {
        while ((bytes > maxBytes / SPARE_PART || entries.size() > SPARE_ENTRIES) && entries.firstKey() < index) {
            bytes -= entries.pollFirstEntry().getValue().heapBytes();
        }
    }

    void truncate(long from) {
        SortedMap<Long, Cached> removed = entries.tailMap(from);
        removed.values().forEach(cached -> bytes -= cached.heapBytes());
        removed.clear();
        last = Math.min(last, from - 1);
    }

    /** Drops everything: the next entry follows {@code lastIndex}. */
    void restart(long lastIndex) {
        truncate(0);
        last = lastIndex;
    }

    @Nullable
    LogEntry find(long index) {
        Cached cached = entries.get(index);
        return cached == null ? null : cached.entry();
    }

    /**
     * The size of the entries from {@code from} on, without visiting them: at least the first one, and otherwise at
     * most {@code limit}. So {@link #range} returns no more than this. If the first one is missing, it is the limit.
     */
    long sizeFrom(long from, int limit) {
        Cached first = entries.get(from);
        if (first == null) {
            return from > last ? 0 : limit;
        }
        long size = first.entry().size();
        return Math.max(
                size, Math.min(limit, size + entries.lastEntry().getValue().end() - first.end()));
    }

    /**
     * Entries from {@code from} to {@code to}, at least one and at most {@code limit} bytes; null if one is missing.
     */
    @Nullable
    List<LogEntry> range(long from, long to, int limit) {
        if (from > to) {
            return List.of();
        }
        List<LogEntry> found = new ArrayList<>();
        long size = 0;
        for (long i = from; i <= to; i++) {
            LogEntry entry = find(i);
            if (entry == null) {
                return null;
            }
            size += entry.size();
            if (size > limit && !found.isEmpty()) {
                break;
            }
            found.add(entry);
        }
        return found;
    }

    long bytes() {
        return bytes;
    }
}
