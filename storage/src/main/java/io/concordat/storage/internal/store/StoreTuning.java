package io.concordat.storage.internal.store;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.WriteOptions;

/**
 * RocksDB's options for durable stores. All stores of the process share one cache, which also holds their indexes and
 * filters, so native memory does not grow with the data. The shared objects are never closed.
 */
final class StoreTuning {
    /** The log of the group replaces the write-ahead log. */
    static final WriteOptions UNLOGGED = new WriteOptions().setDisableWAL(true);

    /** Small, because commands wait while a checkpoint flushes it. */
    static final long MEMTABLE_BYTES = 16 << 20;

    /** RocksDB's default limit for the input of one compaction: 25 tables. */
    static final long COMPACTION_BYTES = 25L * (64 << 20);

    private static final LRUCache CACHE = new LRUCache(128 << 20, 3, false, 0.5);
    private static final BloomFilter FILTER = new BloomFilter(10);

    /** A program may bring an older RocksDB, which cannot read the default format of a newer one. */
    private static final int TABLE_FORMAT = 5;

    private StoreTuning() {}

    static CompactRangeOptions compaction(BottommostLevelCompaction lastLevel) {
        return new CompactRangeOptions().setExclusiveManualCompaction(false).setBottommostLevelCompaction(lastLevel);
    }

    static Options options() {
        return new Options()
                .setWriteBufferSize(MEMTABLE_BYTES)
                .setArenaBlockSize(64 << 10)
                // Each new key is looked up first, for the digest.
                .setMemtablePrefixBloomSizeRatio(0.01)
                .setMemtableWholeKeyFiltering(true)
                .setAllowConcurrentMemtableWrite(false)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setBottommostCompressionType(CompressionType.LZ4_COMPRESSION)
                // The threads are shared with the node's log, which must not wait behind one long compaction.
                .setMaxBackgroundJobs(4)
                .setBytesPerSync(1 << 20)
                .setAvoidFlushDuringShutdown(true)
                .setAllowFAllocate(false)
                .setMaxOpenFiles(512)
                .setMaxFileOpeningThreads(1)
                // Each checkpoint copies the manifest.
                .setMaxManifestFileSize(1 << 20)
                .setStatsDumpPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(1 << 20)
                .setKeepLogFileNum(2)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setFormatVersion(TABLE_FORMAT)
                        .setBlockCache(CACHE)
                        .setFilterPolicy(FILTER)
                        .setCacheIndexAndFilterBlocks(true)
                        // In partitions, so that a miss of the cache reads a block and not a whole filter.
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setPartitionFilters(true));
    }
}
