package io.concordat.storage;

import io.concordat.api.View.Visitor;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.Completion;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.storage.internal.FileLog;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.NativeLibrary;
import io.concordat.storage.internal.files.NativePath;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.CompressionType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * One RocksDB, one column family. Writes complete before they return. The first failed write is the last one: RocksDB
 * may or may not show a failed write after it is opened again, so nothing may build on it.
 */
final class RocksStore implements FileLog {
    /** Values of this size and above are stored in files of their own; tables only point to them. */
    static final int BLOB_BYTES = 4 << 10;

    /** Ample for the keys and lengths of one change in a batch. */
    private static final int BATCH_OVERHEAD = 48;

    private final RocksTuning tuning;
    private final NativePath path;
    private final RocksDB db;
    private final WriteOptions writeOptions;
    private final RocksCleaner cleaner;
    private final AtomicLong syncs = new AtomicLong();
    // A read after close would use native memory that is free, and crash the process.
    private final ReentrantReadWriteLock closing = new ReentrantReadWriteLock();
    private final Object tablesOnce = new Object();
    private boolean tablesVerified;
    private boolean closed;
    private volatile @Nullable String failure;

    private RocksStore(RocksTuning tuning, NativePath path, RocksDB db, boolean sync, Path directory) {
        this.path = path;
        this.tuning = tuning;
        this.db = db;
        this.writeOptions = new WriteOptions().setSync(sync);
        this.cleaner = new RocksCleaner(db, directory);
    }

    static RocksStore open(Path directory, boolean sync) throws StorageException {
        NativeLibrary.load(DurableFiles.parentOf(directory));
        return open(RocksTuning.writing(), directory, sync);
    }

    /** {@code tuning} belongs to the store from here on, also when it cannot be opened. */
    static RocksStore open(RocksTuning tuning, Path directory, boolean sync) throws StorageException {
        try {
            NativePath path = NativePath.of(directory);
            try {
                RocksDB db = tuning.readOnly()
                        ? RocksDB.openReadOnly(tuning.options(), path.name())
                        : RocksDB.open(tuning.options(), path.name());
                return new RocksStore(tuning, path, db, sync, directory);
            } catch (RocksDBException e) {
                path.close();
                throw e;
            }
        } catch (RocksDBException | IOException e) {
            tuning.close();
            throw unopened(directory, e);
        }
    }

    /** Opens without changing a byte. */
    static RocksStore openReadOnly(Path directory) throws StorageException {
        NativeLibrary.loadForReading(DurableFiles.parentOf(directory));
        return open(RocksTuning.reading(), directory, false);
    }

    private static StorageException unopened(Path directory, Exception e) {
        String reason = String.valueOf(e.getMessage());
        // RocksDB reports the files of a newer version as corrupt, and an operator would replace sound disks.
        if (reason.contains("unsupported format_version")) {
            reason += ". The data may be intact, and written by a newer RocksDB than this program's "
                    + RocksDB.rocksdbVersion()
                    + ": check whether another dependency, such as Kafka Streams, brings an older rocksdbjni."
                    + " If so, declare org.rocksdb:rocksdbjni 11.8.1 or newer as a dependency of the program";
        }
        return new StorageException(ErrorCode.STORAGE_FAILED, directory + " cannot be opened: " + reason, e);
    }

    @Override
    public void write(List<Change> changes, Completion completion) {
        String reason = attempt(changes);
        if (reason == null) {
            completion.done();
        } else {
            completion.failed(reason);
        }
    }

    private @Nullable String attempt(List<Change> changes) {
        Lock open = closing.readLock();
        open.lock();
        try (WriteBatch batch = new WriteBatch(roomFor(changes))) {
            if (closed) {
                return "the store is closed";
            }
            if (failure != null) {
                return failure;
            }
            for (Change change : changes) {
                add(batch, change);
            }
            db.write(writeOptions, batch);
            syncs.incrementAndGet();
            cleaner.wrote(batch.getDataSize());
            return null;
        } catch (RocksDBException e) {
            failure = "RocksDB write failed: " + e.getMessage();
            return failure;
        } finally {
            open.unlock();
        }
    }

    /** A batch that grows would copy its large values again at each step. */
    private static int roomFor(List<Change> changes) {
        long bytes = 0;
        for (Change change : changes) {
            bytes += BATCH_OVERHEAD
                    + (change instanceof Change.Put put ? put.value().length() : 0);
        }
        return (int) Math.min(bytes, Integer.MAX_VALUE);
    }

    private static void add(WriteBatch batch, Change change) throws RocksDBException {
        if (change instanceof Change.Put put) {
            batch.put(array(put.key()), array(put.value()));
        } else if (change instanceof Change.Delete delete) {
            batch.delete(array(delete.key()));
        } else if (change instanceof Change.DeleteRange range) {
            if (range.from().compareTo(range.toExclusive()) < 0) {
                batch.deleteRange(array(range.from()), array(range.toExclusive()));
            }
        } else {
            throw new IllegalArgumentException("unknown kind: " + change.getClass());
        }
    }

    private static byte[] array(Bytes bytes) {
        return bytes.backingArray().length == bytes.length() ? bytes.backingArray() : bytes.toArray();
    }

    private interface Reading<T extends @Nullable Object> {
        T run() throws RocksDBException, IOException;
    }

    private <T extends @Nullable Object> T reading(Reading<T> reading) throws IOException {
        Lock open = closing.readLock();
        open.lock();
        try {
            if (closed) {
                throw new IOException("the store is closed");
            }
            return reading.run();
        } catch (RocksDBException e) {
            throw new StorageException(ErrorCode.STORAGE_FAILED, "RocksDB read failed: " + e.getMessage(), e);
        } finally {
            open.unlock();
        }
    }

    @Override
    public @Nullable Bytes get(Bytes key) throws IOException {
        byte[] value = reading(() -> db.get(array(key)));
        return value == null ? null : Bytes.wrap(value);
    }

    @Override
    public void scan(Bytes from, Bytes to, Visitor visitor) throws IOException {
        scan(from, to, visitor, true);
    }

    /** Verifies the tables once and not the large values: the checksums of a gigabyte take a second. */
    @Override
    public void scanChecked(Bytes from, Bytes to, Visitor visitor) throws IOException {
        verifyTablesFoundAtOpening();
        scan(from, to, visitor, false);
    }

    /** Once for all groups of a node: later tables were written by this process. */
    private void verifyTablesFoundAtOpening() throws IOException {
        synchronized (tablesOnce) {
            if (!tablesVerified) {
                verifyTables();
                tablesVerified = true;
            }
        }
    }

    private void scan(Bytes from, Bytes to, Visitor visitor, boolean verify) throws IOException {
        boolean unused = reading(() -> {
            try (Slice end = new Slice(array(to));
                    ReadOptions options = new ReadOptions()
                            .setIterateUpperBound(end)
                            .setVerifyChecksums(verify)
                            .setFillCache(false);
                    RocksIterator at = db.newIterator(options)) {
                for (at.seek(array(from)); at.isValid(); at.next()) {
                    if (!visitor.visit(Bytes.wrap(at.key()), Bytes.wrap(at.value()))) {
                        return false;
                    }
                }
                // An iterator that met corruption looks as if it had come to the end.
                at.status();
                return true;
            }
        });
    }

    @Override
    public void reclaim(Runnable settled) {
        if (failure == null && !tuning.readOnly()) {
            cleaner.request(settled);
        }
    }

    @Override
    public CompletableFuture<?> purge() {
        return cleaner.purge();
    }

    @Override
    public long purgeProgress() throws IOException {
        return cleaner.progress();
    }

    @Override
    public long syncs() {
        return syncs.get();
    }

    /** Reads every byte of every table and compares it with its checksum, also what no key leads to any more. */
    void verifyTables() throws IOException {
        boolean unused = reading(() -> {
            db.verifyChecksum();
            return true;
        });
    }

    @Override
    public Optional<String> failure() {
        Lock open = closing.readLock();
        open.lock();
        try {
            // RocksDB itself reports a failed flush or compaction only to the next write.
            if (!closed && failure == null && db.getLongProperty("rocksdb.background-errors") > 0) {
                failure = "RocksDB could not write or sync a table; the file data/log/LOG names the cause";
            }
        } catch (RocksDBException e) {
            failure = "RocksDB does not report its state: " + e.getMessage();
        } finally {
            open.unlock();
        }
        return Optional.ofNullable(failure);
    }

    @Override
    public void close() throws IOException {
        closing.writeLock().lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            cleaner.close();
            try (path;
                    tuning;
                    writeOptions;
                    db) {
                if (healthy() && !tuning.readOnly()) {
                    db.syncWal();
                }
                db.closeE();
            }
        } catch (RocksDBException e) {
            failure = "RocksDB close failed: " + e.getMessage();
            throw new StorageException(ErrorCode.STORAGE_FAILED, failure, e);
        } finally {
            closing.writeLock().unlock();
        }
    }

    /** RocksDB's options for a log: mostly appended, read from the end, deleted from the front. Owns native memory. */
    static final class RocksTuning implements AutoCloseable {
        /** Up to five are in memory, outside the heap, while the disk is slow. */
        private static final long MEMTABLE_BYTES = 16 << 20;

        /** Below the size from which malloc maps fresh pages, so that a memtable reuses the memory of the last one. */
        private static final long MEMTABLE_BLOCK_BYTES = 256 << 10;

        private static final long TABLE_BYTES = 32 << 20;

        /** A program may bring an older RocksDB, which cannot read the default format of a newer one. */
        private static final int TABLE_FORMAT = 5;

        private static final long WAL_BYTES = 192 << 20;
        private static final long CACHE_BYTES = 16 << 20;
        private static final int OPEN_FILES_FOR_READING = 512;

        private final LRUCache cache = new LRUCache(CACHE_BYTES);
        private final Options options = new Options();
        private final boolean readOnly;

        /** For writing, with RocksDB's own log beside the data. */
        static RocksTuning writing() {
            return new RocksTuning(false);
        }

        /** For reading only; RocksDB then writes no log of its own. */
        static RocksTuning reading() {
            return new RocksTuning(true);
        }

        private RocksTuning(boolean readOnly) {
            this.readOnly = readOnly;
            options.setCreateIfMissing(!readOnly)
                    // The default mode silently drops everything after one flipped bit; this one refuses (measured).
                    .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                    // A recycled file has old records behind a torn end, which this mode reports as corruption.
                    .setRecycleLogFileNum(0)
                    .setParanoidChecks(true)
                    .setMaxTotalWalSize(WAL_BYTES)
                    .setWriteBufferSize(MEMTABLE_BYTES)
                    .setArenaBlockSize(MEMTABLE_BLOCK_BYTES)
                    .setMaxWriteBufferNumber(5)
                    .setTargetFileSizeBase(TABLE_BYTES)
                    // Payloads are opaque and often compressed or encrypted already.
                    .setCompressionType(CompressionType.NO_COMPRESSION)
                    // Batches are deleted from the front, file by file: no compaction need ever copy one.
                    .setEnableBlobFiles(true)
                    .setMinBlobSize(BLOB_BYTES)
                    .setBlobCompressionType(CompressionType.NO_COMPRESSION)
                    .setMaxBackgroundJobs(2)
                    // Flushes and compactions use the page cache, because direct writes delay the syncs of the log.
                    // The kernel writes each MiB back at once: otherwise a sync of the log would wait for a table.
                    .setBytesPerSync(1 << 20)
                    .setStrictBytesPerSync(true)
                    .setMaxManifestFileSize(8 << 20)
                    .setStatsDumpPeriodSec(0)
                    .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                    .setMaxLogFileSize(4 << 20)
                    .setKeepLogFileNum(2)
                    .setTableFormatConfig(new BlockBasedTableConfig()
                            .setFormatVersion(TABLE_FORMAT)
                            .setBlockCache(cache));
            if (readOnly) {
                // Without a limit, RocksDB opens a fully compacted store in a mode whose get misses every value in a
                // blob file (facebook/rocksdb#12503).
                options.setMaxOpenFiles(OPEN_FILES_FOR_READING);
            }
        }

        Options options() {
            return options;
        }

        boolean readOnly() {
            return readOnly;
        }

        @Override
        public void close() {
            options.close();
            cache.close();
        }
    }
}
