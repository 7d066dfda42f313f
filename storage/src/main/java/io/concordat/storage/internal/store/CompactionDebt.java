package io.concordat.storage.internal.store;

import io.concordat.api.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a store is worth a compaction beyond those of RocksDB, which only follow from further writes. Each one
 * is paid for in advance: by obsolete bytes, by small tables, or by the time that scans have lost on removed keys.
 * Not thread-safe.
 */
final class CompactionDebt {
    private static final long LEAST_BYTES = 1 << 20;
    private static final long LEAST_NANOS = 10_000_000;
    private static final int FEW_TABLES = 12;
    private static final long SMALL_TABLE_BYTES = 4 << 20;

    /** Unknown until the first write. */
    private long liveBytes = Long.MAX_VALUE / 2;

    private long mostLiveBytes;
    private long obsoleteBytes;
    private long tables;
    private long lostNanos;
    private long gapNanos;
    private @Nullable KeyRange gap;

    /** Any part of the tables with which a database opens may be obsolete. */
    CompactionDebt(long tableBytes) {
        this.obsoleteBytes = tableBytes;
    }

    void wrote(long obsolete, long live) {
        obsoleteBytes += obsolete;
        liveBytes = live;
        mostLiveBytes = Math.max(mostLiveBytes, live);
    }

    /** Each checkpoint adds a table, and RocksDB leaves apart those that do not overlap, as with ascending keys. */
    void counted(long liveTables) {
        tables = liveTables;
    }

    /** The gap that reaches the threshold is chosen, so the costliest part of the store is the likeliest. */
    void crossed(KeyRange removedKeys, long nanos) {
        lostNanos += nanos;
        if (lostNanos >= Math.max(LEAST_NANOS, gapNanos / 2)) {
            gap = removedKeys;
        }
    }

    /** Tables are small if RocksDB has kept up by itself, but also if they are compressed. So shrinking counts too. */
    boolean owesAll(long tableBytes) {
        long held = tableBytes < LEAST_BYTES ? 0 : Math.max(tableBytes, mostLiveBytes);
        return Math.min(obsoleteBytes, held - liveBytes) >= Math.max(LEAST_BYTES, liveBytes / 2)
                || tables > FEW_TABLES + tableBytes / SMALL_TABLE_BYTES;
    }

    @Nullable
    KeyRange owedGap() {
        return gap;
    }

    /** What becomes obsolete during this compaction counts for the next one. */
    void compactingAll() {
        obsoleteBytes = 0;
        tables = 0;
        mostLiveBytes = liveBytes;
    }

    void compactedGap(long tookNanos) {
        gapNanos = tookNanos;
        lostNanos = 0;
        gap = null;
    }

    long liveBytes() {
        return liveBytes;
    }
}
