package io.concordat.storage.internal.store;

import io.concordat.api.KeyRange;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.store.EntrySource;
import io.concordat.engine.internal.store.StoreDatabase;
import io.concordat.runtime.internal.PortableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;

/**
 * One open RocksDB of a store. A call of a closed database or snapshot would crash the JVM, so each native call holds a
 * lock that excludes closing, and no native object leaves this class.
 */
final class RocksDatabase implements StoreDatabase {
    private static final MemtableBudget<RocksDatabase> MEMTABLES =
            new MemtableBudget<>(128 << 20, StoreTuning.MEMTABLE_BYTES);
    private static final int ENTRY_OVERHEAD = 32;
    private static final int PAGE_BYTES = 128 << 10;

    private final Path directory;
    private final Options options;
    private final RocksDB rocks;
    private final ReentrantReadWriteLock closing = new ReentrantReadWriteLock();
    private final Set<Snapshot> snapshots = ConcurrentHashMap.newKeySet();
    private boolean closed;

    enum Mode {
        CREATE,
        /** A checkpoint that has lost its files must not open as an empty database. */
        CONTINUE,
        READ
    }

    private interface NativeCall<T> {
        T run() throws RocksDBException, IOException;
    }

    /** {@code nativeName} is that of {@code directory} for RocksDB. */
    RocksDatabase(Path directory, String nativeName, Mode mode) throws IOException {
        this.directory = directory;
        this.options = StoreTuning.options().setCreateIfMissing(mode == Mode.CREATE);
        try {
            this.rocks =
                    mode == Mode.READ ? RocksDB.openReadOnly(options, nativeName) : RocksDB.open(options, nativeName);
        } catch (RocksDBException e) {
            options.close();
            throw new IOException(directory + " cannot be opened: " + e.getMessage(), e);
        }
    }

    private <T> T whileOpen(NativeCall<T> call) throws IOException {
        closing.readLock().lock();
        try {
            if (closed) {
                throw new IOException(directory + " is closed");
            }
            return call.run();
        } catch (RocksDBException e) {
            throw new IOException("RocksDB has failed in " + directory + ": " + e.getMessage(), e);
        } finally {
            closing.readLock().unlock();
        }
    }

    private static byte[] array(Bytes bytes) {
        return bytes.compact().backingArray();
    }

    private static Optional<Bytes> wrap(byte @Nullable [] value) {
        return Optional.ofNullable(value).map(Bytes::wrap);
    }

    @Override
    public @Nullable Bytes get(Bytes key) throws IOException {
        return whileOpen(() -> wrap(rocks.get(array(key)))).orElse(null);
    }

    @Override
    public List<Map.Entry<Bytes, Bytes>> page(KeyRange range) throws IOException {
        return whileOpen(() -> pageAt(null, range));
    }

    private List<Map.Entry<Bytes, Bytes>> pageAt(@Nullable Snapshot snapshot, KeyRange range) throws RocksDBException {
        Bytes end = range.end();
        // With bounds, RocksDB does not step over the removed keys outside the range.
        try (Slice lower = new Slice(array(range.start()));
                Slice upper = end == null ? null : new Slice(array(end));
                ReadOptions read = new ReadOptions().setSnapshot(snapshot).setIterateLowerBound(lower);
                RocksIterator entries = rocks.newIterator(upper == null ? read : read.setIterateUpperBound(upper))) {
            Runnable first = range.isReversed() ? entries::seekToLast : entries::seekToFirst;
            Runnable next = range.isReversed() ? entries::prev : entries::next;
            List<Map.Entry<Bytes, Bytes>> page = new ArrayList<>();
            int bytes = 0;
            for (first.run(); entries.isValid(); next.run()) {
                byte[] key = entries.key();
                byte[] value = entries.value();
                page.add(Map.entry(Bytes.wrap(key), Bytes.wrap(value)));
                bytes += ENTRY_OVERHEAD + key.length + value.length;
                if (page.size() >= range.limit() || bytes > PAGE_BYTES) {
                    break;
                }
            }
            // A damaged block ends the iteration just as the end of the range does.
            entries.status();
            return page;
        }
    }

    @Override
    public void write(Map<Bytes, @Nullable Bytes> changes) throws IOException {
        Optional<RocksDatabase> fullest = whileOpen(() -> {
            try (WriteBatch batch = new WriteBatch()) {
                for (Map.Entry<Bytes, @Nullable Bytes> change : changes.entrySet()) {
                    Bytes value = change.getValue();
                    if (value == null) {
                        batch.delete(array(change.getKey()));
                    } else {
                        batch.put(array(change.getKey()), array(value));
                    }
                }
                rocks.write(StoreTuning.UNLOGGED, batch);
                return MEMTABLES.wrote(this, batch.getDataSize() + (long) ENTRY_OVERHEAD * changes.size());
            }
        });
        if (fullest.isPresent()) {
            try {
                fullest.get().flush();
            } catch (IOException ofThatDatabase) {
                // It was closed meanwhile, or RocksDB repeats the error at its next write.
            }
        }
    }

    /** Returns when all writes are in synced tables. */
    void flush() throws IOException {
        whileOpen(() -> {
            MEMTABLES.release(this);
            // Otherwise the flush would first wait for compactions.
            try (FlushOptions now = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
                rocks.flush(now);
            }
            return true;
        });
    }

    /** Creates a directory with the present state, whose tables are hard links. */
    void checkpoint(String nativeName) throws IOException {
        flush();
        whileOpen(() -> {
            try (Checkpoint links = Checkpoint.create(rocks)) {
                links.createCheckpoint(nativeName);
            }
            return true;
        });
    }

    @Override
    public EntrySource snapshot() throws IOException {
        return whileOpen(() -> new Pinned(rocks.getSnapshot()));
    }

    private Path journal(int part) {
        return directory.resolve("undo-" + part);
    }

    @Override
    public void writeJournal(int part, Bytes content) throws IOException {
        Files.write(journal(part), array(Bytes.concat(checksum(content), content)));
    }

    @Override
    public Bytes readJournal(int part) throws IOException {
        Bytes file = Bytes.wrap(Files.readAllBytes(journal(part)));
        int header = Math.min(Integer.BYTES, file.length());
        Bytes content = file.slice(header, file.length() - header);
        if (!file.slice(0, header).equals(checksum(content))) {
            throw new IOException(journal(part) + " is damaged");
        }
        return content;
    }

    private static Bytes checksum(Bytes content) {
        return new ByteWriter(Integer.BYTES).u32(RecordFormat.crc(content)).toBytes();
    }

    @Override
    public void deleteJournal(int part) throws IOException {
        PortableFiles.delete(journal(part));
    }

    @Override
    public void close() {
        closing.writeLock().lock();
        try {
            closed = true;
            snapshots.forEach(rocks::releaseSnapshot);
            snapshots.clear();
            rocks.close();
            options.close();
            MEMTABLES.release(this);
        } finally {
            closing.writeLock().unlock();
        }
    }

    /** The entries at a snapshot. Its owner closes it only when no read of it runs. */
    private final class Pinned implements EntrySource {
        private final Snapshot snapshot;

        Pinned(Snapshot snapshot) {
            this.snapshot = snapshot;
            snapshots.add(snapshot);
        }

        private Snapshot unreleased() throws IOException {
            if (!snapshots.contains(snapshot)) {
                throw new IOException("this view of " + directory + " is closed");
            }
            return snapshot;
        }

        @Override
        public @Nullable Bytes get(Bytes key) throws IOException {
            return whileOpen(() -> {
                        try (ReadOptions read = new ReadOptions()) {
                            return wrap(rocks.get(read.setSnapshot(unreleased()), array(key)));
                        }
                    })
                    .orElse(null);
        }

        @Override
        public List<Map.Entry<Bytes, Bytes>> page(KeyRange range) throws IOException {
            return whileOpen(() -> pageAt(unreleased(), range));
        }

        @Override
        public void close() {
            closing.readLock().lock();
            try {
                if (snapshots.remove(snapshot)) {
                    rocks.releaseSnapshot(snapshot);
                }
            } finally {
                closing.readLock().unlock();
            }
        }
    }
}
