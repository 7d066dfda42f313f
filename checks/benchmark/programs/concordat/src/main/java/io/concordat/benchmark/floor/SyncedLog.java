package io.concordat.benchmark.floor;

import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** Batches in RocksDB, each written and synced on a second thread. They are never read or deleted. */
final class SyncedLog {
    private final Executor disk = Executors.newSingleThreadExecutor();
    private final Executor loop;
    private final RocksDB database;
    private final WriteOptions synced;

    SyncedLog(String directory, Executor loop) throws RocksDBException {
        RocksDB.loadLibrary();
        // The tuning of Concordat's own log.
        Options options = new Options()
                .setCreateIfMissing(true)
                .setWriteBufferSize(16 << 20)
                .setArenaBlockSize(256 << 10)
                .setMaxWriteBufferNumber(5)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setEnableBlobFiles(true)
                .setMinBlobSize(4 << 10)
                .setBytesPerSync(1 << 20)
                .setStrictBytesPerSync(true);
        this.loop = loop;
        this.database = RocksDB.open(options, directory);
        this.synced = new WriteOptions().setSync(true);
    }

    /** Runs {@code durable} on the loop when the batch is synced. */
    void append(long index, byte[] batch, Runnable durable) {
        disk.execute(() -> {
            try {
                database.put(
                        synced, ByteBuffer.allocate(Long.BYTES).putLong(index).array(), batch);
            } catch (RocksDBException e) {
                throw new IllegalStateException("batch " + index + " cannot be stored", e);
            }
            loop.execute(durable);
        });
    }
}
