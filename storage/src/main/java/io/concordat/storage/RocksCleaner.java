package io.concordat.storage;

import io.concordat.storage.internal.FolderSize;
import io.concordat.storage.internal.store.RocksVersions;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;

/**
 * Gives the space of deleted records back. RocksDB does that only as a side effect of later writes, so a node that has
 * become idle would keep the files of its last burst for ever.
 *
 * <p>A pass flushes the write-ahead log and compacts the tables, on a thread of its own. Writes continue meanwhile, but
 * share the disk with it. So a pass waits for a quiet moment, or else for a minute. Thread-safe.
 */
final class RocksCleaner implements AutoCloseable {
    private static final Logger LOG = Logs.of(RocksCleaner.class);

    /** The store is quiet if it has written less than {@link #QUIET_BYTES} in this time. */
    private static final Duration LOOK = Duration.ofMillis(250);

    private static final long QUIET_BYTES = 256 << 10;
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

    /** The time that a pass takes beyond this is followed by a pause of {@link #PAUSE_FACTOR} times its length. */
    private static final Duration SHORT_PASS = Duration.ofSeconds(2);

    private static final int PAUSE_FACTOR = 20;

    /** So few bytes are cheap to copy, and not worth copying more for. Less free space is not used. */
    private static final long SLACK_BYTES = 8 << 20;

    private final RocksDB db;
    private final Path directory;
    private final CompactRangeOptions compaction = new CompactRangeOptions().setExclusiveManualCompaction(false);
    private final AtomicLong written = new AtomicLong();
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1, task -> {
        Thread cleaner = new Thread(task, "concordat-log-cleaner");
        cleaner.setDaemon(true);
        return cleaner;
    });
    private final List<Runnable> waiting = new ArrayList<>(); // under this
    private long dueAt; // under this
    private boolean scheduled; // under this

    RocksCleaner(RocksDB db, Path directory) {
        this.db = db;
        this.directory = directory;
        // The first call creates the flag that a running compaction looks at.
        setCanceled(false);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        thread.setKeepAliveTime(1, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
    }

    private void setCanceled(boolean canceled) {
        try {
            compaction.setCanceled(canceled);
        } catch (NoSuchMethodError e) {
            // Kafka Streams 3 brings such a version.
            LOG.debug("this RocksDB cannot cancel a compaction, so a stop waits for it");
        }
    }

    void wrote(long bytes) {
        written.addAndGet(bytes);
    }

    /** {@code flushed} runs once all writes up to now are in tables. */
    synchronized void request(Runnable flushed) {
        if (waiting.isEmpty()) {
            dueAt = System.nanoTime() + LONGEST_WAIT.toNanos();
        }
        waiting.add(flushed);
        if (!scheduled) {
            lookAfter(Duration.ZERO);
        }
    }

    /** As {@link io.concordat.engine.internal.log.disk.KeyValueStore#purge}. It does not wait for a quiet moment. */
    CompletableFuture<?> purge() {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        long needed = progress() + db.getLongProperty("rocksdb.cur-size-all-mem-tables");
                        if (!hasRoomFor(needed)) {
                            throw new IOException("a copy of " + directory + " needs " + ((needed + SLACK_BYTES) >> 20)
                                    + " MiB of free space");
                        }
                        flush();
                        rewrite();
                    } catch (RocksDBException | IOException e) {
                        throw new CompletionException(new IOException(e.getMessage(), e));
                    }
                },
                thread);
    }

    long progress() throws IOException {
        return FolderSize.of(directory);
    }

    private synchronized void lookAfter(Duration pause) {
        scheduled = !waiting.isEmpty() || !pause.isZero();
        if (scheduled && !thread.isShutdown()) {
            written.set(0);
            var unused = thread.schedule(this::look, LOOK.plus(pause).toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void look() {
        long began = System.nanoTime();
        try {
            if (isDue(began) && hasRoomFor(db.getLongProperty("rocksdb.cur-size-all-mem-tables"))) {
                flush();
                compact();
            }
        } catch (RocksDBException | IOException e) {
            // If the disk has failed, the store reports that, and the node stops.
            if (!thread.isShutdown()) {
                LOG.warn("the dropped log still takes space, until the next snapshot: {}", e.getMessage());
            }
            take();
        } finally {
            Duration excess = Duration.ofNanos(System.nanoTime() - began).minus(SHORT_PASS);
            lookAfter(excess.isNegative() ? Duration.ZERO : excess.multipliedBy(PAUSE_FACTOR));
        }
    }

    private synchronized boolean isDue(long now) {
        return !waiting.isEmpty() && (written.get() < QUIET_BYTES || now - dueAt >= 0);
    }

    private synchronized List<Runnable> take() {
        List<Runnable> taken = List.copyOf(waiting);
        waiting.clear();
        return taken;
    }

    /** RocksDB accepts no more writes after a flush or compaction has filled the disk. */
    private boolean hasRoomFor(long bytes) throws IOException {
        return Files.getFileStore(directory).getUsableSpace() >= bytes + SLACK_BYTES;
    }

    private void flush() throws RocksDBException {
        List<Runnable> served = take();
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(false)) {
            db.flush(options);
        }
        served.forEach(Runnable::run);
    }

    private void compact() throws RocksDBException, IOException {
        long tables = db.getLongProperty("rocksdb.live-sst-files-size");
        if (!hasRoomFor(tables)) {
            return;
        }
        db.compactRange(db.getDefaultColumnFamily(), null, null, compaction);
        // The groups of a node share blob files, so one batch of an idle group can keep a whole file.
        long garbage = db.getLongProperty("rocksdb.live-blob-file-garbage-size");
        long live = db.getLongProperty("rocksdb.live-blob-file-size") - garbage;
        // A small log is cheap to copy, and its garbage may be a value that an operator must erase.
        boolean small = live + db.getLongProperty("rocksdb.live-sst-files-size") <= SLACK_BYTES;
        long tolerated = small ? 0 : Math.max(live, SLACK_BYTES);
        if (garbage > tolerated && hasRoomFor(live + tables)) {
            rewrite();
        }
    }

    private void rewrite() throws RocksDBException {
        copyLiveBlobs(true);
        try {
            db.compactRange(db.getDefaultColumnFamily(), null, null, compaction);
        } finally {
            copyLiveBlobs(false);
        }
    }

    private void copyLiveBlobs(boolean copy) throws RocksDBException {
        compaction.setBottommostLevelCompaction(
                copy ? RocksVersions.rewritingLastLevel() : BottommostLevelCompaction.kIfHaveCompactionFilter);
        db.setOptions(MutableColumnFamilyOptions.builder()
                .setEnableBlobGarbageCollection(copy)
                .setBlobGarbageCollectionAgeCutoff(1)
                .build());
    }

    /** Cancels a compaction. When it returns, RocksDB is not used any more. */
    @Override
    public void close() {
        synchronized (this) {
            thread.shutdown();
        }
        setCanceled(true);
        boolean interrupted = false;
        while (!thread.isTerminated()) {
            try {
                boolean unused = thread.awaitTermination(1, TimeUnit.MINUTES);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        compaction.close();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
