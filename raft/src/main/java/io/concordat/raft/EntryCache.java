package io.concordat.raft;

import io.concordat.batch.LogEntry;
import io.concordat.runtime.Invariant;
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

    private final TreeMap<Long, LogEntry> entries = new TreeMap<>();
    private final int maxBytes;
    private long last;
    private long bytes;

    EntryCache(long lastIndex, int maxBytes) {
        this.maxBytes = maxBytes;
        this.last = lastIndex;
    }

    void append(LogEntry entry, long durable) {
        Invariant.check(entry.index() == last + 1, "entry %d cached after %d", entry.index(), last);
        last++;
        entries.put(last, entry);
        bytes += entry.batch().heapBytes();
        evict(durable);
    }

    /** Drops the oldest durable entries until the bound holds. */
    void evict(long durable) {
        while (bytes > maxBytes && !entries.isEmpty() && entries.firstKey() <= durable) {
            bytes -= entries.pollFirstEntry().getValue().batch().heapBytes();
        }
    }

    /** No member needs the durable entries before {@code index}. A few stay, for followers after the next election. */
    void release(long index) {
        while ((bytes > maxBytes / SPARE_PART || entries.size() > SPARE_ENTRIES) && entries.firstKey() < index) {
            bytes -= entries.pollFirstEntry().getValue().batch().heapBytes();
        }
    }

    void truncate(long from) {
        SortedMap<Long, LogEntry> removed = entries.tailMap(from);
        removed.values().forEach(entry -> bytes -= entry.batch().heapBytes());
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
        return entries.get(index);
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
            LogEntry entry = entries.get(i);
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
