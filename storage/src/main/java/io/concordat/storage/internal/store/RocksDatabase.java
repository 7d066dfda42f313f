package io.concordat.storage.internal.store;

import io.concordat.api.KeyRange;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.state.store.EntrySource;
import io.concordat.engine.internal.state.store.StoreDatabase;
import io.concordat.error.internal.Advice;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;

/**
 * One open RocksDB of a store. A call of a closed database or snapshot would crash the JVM, so each native call holds a
 * lock that excludes closing, and no native object leaves this class.
 */
final class RocksDatabase implements StoreDatabase {
    private static final MemtableBudget<RocksDatabase> MEMTABLES =
            new MemtableBudget<>(128 << 20, StoreTuning.MEMTABLE_BYTES);
    private static final ValueCache VALUES =
            new ValueCache(Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 64));
    private static final AtomicLong OPENED = new AtomicLong();
    private static final int ENTRY_OVERHEAD = 32;
    private static final int PAGE_BYTES = 128 << 10;

    /** A longer run of removed keys is remembered as a {@linkplain KeyGaps gap}. */
    private static final int SHORT_RUN = 32;

    private static final int ANY_RUN = 0;

    /** A start reads no data blocks, and the checkpoints share the damaged table. */
    private static final String CURE_FOR_DAMAGE = "A restart does not repair a damaged table. " + Advice.FETCH_AGAIN
            + " Otherwise recover another member, or restore a backup.";

    private final Path directory;
    private final Options options;
    private final RocksDB rocks;
    private final ReentrantReadWriteLock closing = new ReentrantReadWriteLock();
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private final Set<Pinned> snapshots = ConcurrentHashMap.newKeySet();
    private final StoreCompactor compactor;

    /** The key gaps of the present version. The owner never writes while it takes a snapshot. */
    private final AtomicReference<KeyGaps> gaps = new AtomicReference<>(new KeyGaps());

    /** Its name in the cache. Never reused, so the entries of a closed database need not be removed. */
    private final long number = OPENED.incrementAndGet();

    /** Like the cache, it relies on the owner calling {@link #get} and {@link #write} one at a time. */
    private final AppendPoints appends = new AppendPoints();

    private final String nativeName;
    private final Set<RocksDatabase> scratches = ConcurrentHashMap.newKeySet();

    private volatile Runnable afterClose = () -> {};
    private boolean closed;

    enum Mode {
        CREATE,
        /** A checkpoint that has lost its files must not open as an empty database. */
        CONTINUE,
        READ
    }

    /** {@code interrupted}: too many removed keys follow these entries. */
    private record Page(List<Map.Entry<Bytes, Bytes>> entries, boolean interrupted) {}

    private interface NativeCall<T> {
        T run() throws RocksDBException, IOException;
    }

    /** {@code nativeName} is that of {@code directory} for RocksDB. */
    RocksDatabase(Path directory, String nativeName, Mode mode) throws IOException {
        this.directory = directory;
        this.nativeName = nativeName;
        this.options = StoreTuning.options().setCreateIfMissing(mode == Mode.CREATE);
        try {
            this.rocks =
                    mode == Mode.READ ? RocksDB.openReadOnly(options, nativeName) : RocksDB.open(options, nativeName);
        } catch (RocksDBException e) {
            options.close();
            throw new IOException(directory + " cannot be opened: " + e.getMessage(), e);
        }
        this.compactor = new StoreCompactor(this, directory, tableBytes());
    }

    private <T> T whileOpen(NativeCall<T> call) throws IOException {
        closing.readLock().lock();
        try {
            if (closed) {
                throw new IOException(directory + " is closed");
            }
            return call.run();
        } catch (RocksDBException e) {
            boolean damaged = e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
            throw new IOException(
                    Advice.with(
                            "RocksDB has failed in " + directory + ": " + e.getMessage(),
                            damaged ? CURE_FOR_DAMAGE : ""),
                    e);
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
        Bytes cached = VALUES.get(number, key);
        if (cached != null || appends.lacks(key)) {
            return cached;
        }
        Bytes value = whileOpen(() -> wrap(rocks.get(array(key)))).orElse(null);
        if (value == null && appends.missed()) {
            learnGapAfter(key);
        }
        return value;
    }

    private void learnGapAfter(Bytes missing) throws IOException {
        Page next = whileOpen(() -> pageAt(null, KeyRange.all().after(missing).limit(1), SHORT_RUN));
        if (!next.interrupted()) {
            appends.learn(
                    missing,
                    next.entries().isEmpty() ? null : next.entries().get(0).getKey());
        }
    }

    @Override
    public void willReplace(Bytes key, Bytes stored) {
        VALUES.add(number, key, stored);
    }

    @Override
    public void offer(Runnable help) {
        SpareCores.offer(help);
    }

    @Override
    public List<Map.Entry<Bytes, Bytes>> page(KeyRange range) throws IOException {
        return whileOpen(() -> pageAt(null, range, ANY_RUN).entries());
    }

    private Page pageAt(@Nullable Snapshot snapshot, KeyRange range, int longestRun) throws RocksDBException {
        Bytes end = range.end();
        // With bounds, RocksDB does not step over the removed keys outside the range.
        try (Slice lower = new Slice(array(range.start()));
                Slice upper = end == null ? null : new Slice(array(end));
                ReadOptions read = new ReadOptions()
                        .setSnapshot(snapshot)
                        .setIterateLowerBound(lower)
                        .setMaxSkippableInternalKeys(longestRun);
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
            return new Page(page, wasInterrupted(entries, longestRun));
        }
    }

    /** A damaged block or a long run ends the iteration just as the end of the range does. */
    private static boolean wasInterrupted(RocksIterator entries, int longestRun) throws RocksDBException {
        try {
            entries.status();
            return false;
        } catch (RocksDBException e) {
            if (longestRun == ANY_RUN || e.getStatus() == null || e.getStatus().getCode() != Status.Code.Incomplete) {
                throw e;
            }
            return true;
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
                        appends.stored(change.getKey());
                    }
                    VALUES.update(number, change.getKey(), value);
                }
                gaps.set(Objects.requireNonNull(gaps.get()).after(changes));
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

    @Override
    public void reclaim(long obsoleteBytes, long liveBytes) throws IOException {
        compactor.wrote(obsoleteBytes, liveBytes);
        compactor.startIfOwed();
    }

    /**
     * A flush or compaction that does not fit stops all writes, and a compaction deletes the old tables last. The
     * memtables count too, because a group of one has no reserve.
     */
    @Override
    public long spareBytes() throws IOException {
        return compactor.freeBytes()
                - 4 * StoreTuning.MEMTABLE_BYTES
                - Math.min(tableBytes(), StoreTuning.COMPACTION_BYTES);
    }

    /** Also reads the blocks that a scan skips. */
    void verifyTables() throws IOException {
        whileOpen(() -> {
            rocks.verifyChecksum();
            return true;
        });
    }

    /** Leaves out the memtables, which would make a small, busy map look large. */
    @Override
    public long estimateBytes(KeyRange range) throws IOException {
        // RocksDB needs an end. Hardly any key lies beyond this one.
        Bytes last = Objects.requireNonNullElseGet(range.end(), () -> Bytes.fromHex("ff".repeat(256)));
        return whileOpen(() -> {
            try (Slice start = new Slice(array(range.start()));
                    Slice end = new Slice(array(last))) {
                List<Range> one = List.of(new Range(start, end));
                return rocks.getApproximateSizes(one, SizeApproximationFlag.INCLUDE_FILES)[0];
            }
        });
    }

    long tableBytes() throws IOException {
        return whileOpen(() -> rocks.getLongProperty("rocksdb.live-sst-files-size"));
    }

    /** Completes when the snapshots from before the last write are closed. */
    CompletableFuture<Void> olderViewsClosed() throws IOException {
        long latest = whileOpen(rocks::getLatestSequenceNumber);
        return CompletableFuture.allOf(snapshots.stream()
                .filter(each -> each.sequence < latest)
                .map(each -> each.released)
                .toArray(CompletableFuture[]::new));
    }

    @Override
    public CompletableFuture<?> startPurge(long reserve) {
        return compactor.startPurge(reserve);
    }

    @Override
    public long purgeProgress() throws IOException {
        return compactor.progress();
    }

    void purge(Duration waitForViews) throws IOException {
        compactor.purge(waitForViews);
    }

    /**
     * Rewrites the tables that overlap the range, without the entries that no snapshot shows. RocksDB may move a table
     * to the last level with its removed keys, so {@code lastLevel} says which tables there are rewritten too.
     */
    void compact(KeyRange range, BottommostLevelCompaction lastLevel) throws IOException {
        flush();
        Bytes end = range.end();
        whileOpen(() -> {
            try (CompactRangeOptions how = StoreTuning.compaction(lastLevel)) {
                // RocksDB's binding takes a missing end for the empty key.
                rocks.compactRange(
                        rocks.getDefaultColumnFamily(),
                        array(range.start()),
                        array(end == null ? lastKey(range.start()) : end),
                        how);
            }
            return true;
        });
    }

    /** The greatest key in any table, even a removed one, or {@code least} if that is greater. */
    private Bytes lastKey(Bytes least) {
        return rocks.getLiveFilesMetaData().stream()
                .map(table -> Bytes.wrap(table.largestKey()))
                .reduce(least, BinaryOperator.maxBy(Bytes::compareTo));
    }

    /**
     * Creates a directory with the present state, of which only the tables are synced. RocksDB's own checkpoints fail
     * on the file systems that refuse a hard link as "not permitted".
     */
    void checkpoint(Path target) throws IOException {
        flush();
        Files.createDirectory(target);
        whileOpen(() -> {
            rocks.disableFileDeletions();
            try {
                copy(rocks.getLiveFiles(false), target);
            } finally {
                RocksVersions.enableFileDeletions(rocks);
            }
            return true;
        });
        compactor.counted(whileOpen(rocks::getLiveFilesMetaData).size());
        compactor.startIfOwed();
    }

    /** A compaction may extend the manifest meanwhile, or begin another one. */
    private void copy(RocksDB.LiveFiles live, Path target) throws IOException {
        for (String withSlash : live.files) {
            String name = withSlash.substring(1);
            if (name.startsWith("MANIFEST-")) {
                try (InputStream manifest = Files.newInputStream(directory.resolve(name))) {
                    Files.write(target.resolve(name), manifest.readNBytes(Math.toIntExact(live.manifestFileSize)));
                }
                Files.writeString(target.resolve("CURRENT"), name + "\n");
            } else if (!name.equals("CURRENT")) {
                TableLinks.linkOrCopy(directory.resolve(name), target);
            }
        }
    }

    @Override
    public EntrySource snapshot() throws IOException {
        return whileOpen(() -> new Pinned(rocks.getSnapshot()));
    }

    @Override
    public StoreDatabase openScratch() throws IOException {
        return whileOpen(() -> {
            String name = "scratch-" + OPENED.incrementAndGet();
            Path path = directory.resolve(name);
            RocksDatabase scratch =
                    new RocksDatabase(path, nativeName + path.getFileSystem().getSeparator() + name, Mode.CREATE);
            scratch.afterClose = () -> {
                scratches.remove(scratch);
                try {
                    DurableFiles.deleteTree(path);
                } catch (IOException e) {
                    // The next start deletes the whole working database.
                }
            };
            scratches.add(scratch);
            return scratch;
        });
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

    boolean isClosing() {
        return cancelled.get();
    }

    @Override
    public synchronized void close() {
        if (!cancelled.getAndSet(true)) {
            // A compaction holds the lock, possibly for minutes.
            rocks.cancelAllBackgroundWork(false);
        }
        closing.writeLock().lock();
        try {
            closed = true;
            scratches.forEach(RocksDatabase::close);
            snapshots.forEach(Pinned::close);
            rocks.close();
            options.close();
            MEMTABLES.release(this);
            afterClose.run();
        } finally {
            closing.writeLock().unlock();
        }
    }

    /** The entries at a snapshot. Its owner closes it only when no read of it runs. */
    private final class Pinned implements EntrySource {
        private final Snapshot snapshot;
        private final long sequence;
        private final CompletableFuture<Boolean> released = new CompletableFuture<>();
        private volatile KeyGaps known = Objects.requireNonNull(gaps.get());

        Pinned(Snapshot snapshot) {
            this.snapshot = snapshot;
            this.sequence = snapshot.getSequenceNumber();
            snapshots.add(this);
        }

        private Snapshot unreleased() throws IOException {
            if (!snapshots.contains(this)) {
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
            return whileOpen(() -> pageBeyondGaps(unreleased(), range));
        }

        private List<Map.Entry<Bytes, Bytes>> pageBeyondGaps(Snapshot at, KeyRange range)
                throws RocksDBException, IOException {
            KeyGaps before = known;
            KeyRange rest = before.skip(range);
            if (rest == null) {
                return List.of();
            }
            Page page = pageAt(at, rest, SHORT_RUN);
            List<Map.Entry<Bytes, Bytes>> found = page.entries();
            if (!found.isEmpty() || !page.interrupted()) {
                return found;
            }
            KeyGaps learnt = before;
            while (rest != null && found.isEmpty()) {
                long began = System.nanoTime();
                KeyRange part = learnt.untilGap(rest);
                found = pageAt(at, part.limit(1), ANY_RUN).entries();
                if (!found.isEmpty()) {
                    Bytes key = found.get(0).getKey();
                    part = part.isReversed() ? part.after(key) : part.before(key);
                }
                learnt = learnt.with(part);
                compactor.crossed(part, System.nanoTime() - began);
                rest = KeyGaps.beyond(rest, part);
                rest = rest == null ? null : learnt.skip(rest);
            }
            known = learnt;
            // After a write, the gaps of this snapshot may hold entries.
            gaps.compareAndSet(before, learnt);
            compactor.startIfOwed();
            return found;
        }

        @Override
        public void close() {
            closing.readLock().lock();
            try {
                if (snapshots.remove(this)) {
                    rocks.releaseSnapshot(snapshot);
                    released.complete(true);
                }
            } finally {
                closing.readLock().unlock();
            }
        }
    }
}
