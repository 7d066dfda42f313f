package io.concordat.storage.internal.store;

import io.concordat.api.KeyRange;
import io.concordat.error.internal.Advice;
import io.concordat.storage.internal.FolderSize;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.slf4j.Logger;

/** Runs the compactions that a database {@linkplain CompactionDebt owes}, in the background. Thread-safe. */
final class StoreCompactor {
    private static final Logger LOG = Logs.of(StoreCompactor.class);

    /** For the writes that continue meanwhile. */
    private static final long SPARE_BYTES = 4 * StoreTuning.MEMTABLE_BYTES;

    /** The compaction of a gap rewrites only a few tables of each level. */
    private static final long GAP_BYTES = 1L << 30;

    /** A failure counts as a compaction of this length, so that it is seldom repeated. */
    private static final long FAILURE_NANOS = 60_000_000_000L;

    /** One fewer than RocksDB has for compactions, so that one is left for the node's log. */
    private static final ThreadPoolExecutor THREADS =
            new ThreadPoolExecutor(2, 2, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                Thread thread = new Thread(task, "concordat-store-compactor");
                thread.setDaemon(true);
                return thread;
            });

    static {
        THREADS.allowCoreThreadTimeOut(true);
    }

    private final RocksDatabase database;
    private final Path directory;
    private volatile @Nullable FileStore volume;
    private final CompactionDebt debt; // under this
    private boolean running; // under this

    private interface Compaction {
        void run() throws IOException;
    }

    StoreCompactor(RocksDatabase database, Path directory, long tableBytes) {
        this.database = database;
        this.directory = directory;
        this.debt = new CompactionDebt(tableBytes);
    }

    synchronized void wrote(long obsoleteBytes, long liveBytes) {
        debt.wrote(obsoleteBytes, liveBytes);
    }

    /** A running compaction is about to outdate the count. */
    synchronized void counted(long tables) {
        debt.counted(running ? 0 : tables);
    }

    /** A scan has taken so long to step over a run of removed keys. */
    synchronized void crossed(KeyRange gap, long nanos) {
        debt.crossed(gap, nanos);
    }

    /** A compaction keeps what an open view shows, so it waits for the views that are older than its debt. */
    void startIfOwed() throws IOException {
        Compaction owed = claim(database.tableBytes());
        if (owed != null) {
            CompletableFuture<Void> unused = database.olderViewsClosed().thenRunAsync(() -> run(owed), THREADS);
        }
    }

    /** It must not call the database: scans enter this monitor while they keep the database from closing. */
    private synchronized @Nullable Compaction claim(long tableBytes) {
        if (running) {
            return null;
        }
        if (debt.owesAll(tableBytes)) {
            running = true;
            debt.compactingAll();
            return () -> compact(KeyRange.all(), liveBytes(), RocksVersions.rewritingLastLevel());
        }
        KeyRange gap = debt.owedGap();
        running = gap != null;
        return gap == null ? null : () -> compactGap(gap);
    }

    private void run(Compaction compaction) {
        try {
            try {
                compaction.run();
            } finally {
                ended();
            }
            startIfOwed();
        } catch (IOException e) {
            // If the disk has failed, RocksDB repeats the error at the next write, and the member stops.
            if (!database.isClosing()) {
                LOG.warn("Deleted data stays in the durable store for now: {}", e.getMessage());
            }
        }
    }

    private synchronized void ended() {
        running = false;
    }

    private synchronized long liveBytes() {
        return debt.liveBytes();
    }

    /**
     * As {@link #purge}, in the background. Checkpoints keep the old tables until two more snapshots are written. Those
     * need commands, so the purge must leave the {@code reserve} below which commands are refused.
     */
    CompletableFuture<?> startPurge(long reserve) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        long missing = reserve + database.tableBytes() - database.spareBytes();
                        if (missing > 0) {
                            throw new IOException(Advice.with(
                                    "a purge of " + directory + " needs " + ((missing >> 20) + 1)
                                            + " MiB more free space",
                                    "Enlarge that volume, and repeat the command."));
                        }
                        purge(Duration.ofMinutes(1));
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                THREADS);
    }

    /** A compaction writes new tables. One that waits for a thread advances with those of the other stores. */
    long progress() throws IOException {
        return THREADS.getQueue().isEmpty() ? FolderSize.of(directory) : System.nanoTime();
    }

    /** Returns when no live table holds a value that was removed or replaced before the call. */
    void purge(Duration waitForViews) throws IOException {
        try {
            database.olderViewsClosed().get(TimeUnit.NANOSECONDS.convert(waitForViews), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(
                    "an open view still shows older data of " + directory
                            + ": close the views that were frozen before this call, and purge again",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the purge of " + directory + " was interrupted");
        }
        // Even a table that is newer than this call may come from a compaction that began under an open view.
        compact(KeyRange.all(), liveBytes(), BottommostLevelCompaction.kForce);
    }

    private void compactGap(KeyRange gap) throws IOException {
        long began = System.nanoTime();
        long tookNanos = FAILURE_NANOS;
        try {
            compact(gap, GAP_BYTES, RocksVersions.rewritingLastLevel());
            tookNanos = System.nanoTime() - began;
        } finally {
            synchronized (this) {
                debt.compactedGap(tookNanos);
            }
        }
    }

    /** The volume is found once, because that reads the table of all mounts. */
    long freeBytes() throws IOException {
        FileStore found = volume;
        if (found == null) {
            found = Files.getFileStore(directory);
            volume = found;
        }
        return found.getUsableSpace();
    }

    /** RocksDB accepts no more writes after a compaction has filled the disk. */
    private void compact(KeyRange range, long mostBytes, BottommostLevelCompaction lastLevel) throws IOException {
        long needed = Math.min(mostBytes, database.tableBytes()) + SPARE_BYTES;
        if (freeBytes() < needed) {
            throw new IOException("a compaction of " + directory + " needs " + (needed >> 20)
                    + " MiB of free space: enlarge the volume");
        }
        database.compact(range, lastLevel);
    }
}
