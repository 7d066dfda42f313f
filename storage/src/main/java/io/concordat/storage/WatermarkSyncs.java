package io.concordat.storage;

import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.internal.Uninterruptibly;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The threads that sync watermarks. Each group has a file, and a vote waits for the syncs of all files that are due.
 * One after the other, those of a thousand groups would last an election timeout; syncs that run together share the
 * flushes of the device. Thread-safe.
 */
final class WatermarkSyncs {
    private static final int THREADS = 8;

    private final Map<Integer, ExecutorService> threads = new TreeMap<>();

    /** The syncs of one group keep their order. */
    synchronized Executor of(int group) {
        return threads.computeIfAbsent(
                Math.floorMod(group, THREADS),
                same -> Executors.newSingleThreadExecutor(task -> {
                    Thread thread = new Thread(task, "concordat-watermark-sync");
                    thread.setDaemon(true);
                    return thread;
                }));
    }

    /** Waits for the syncs that were submitted. */
    synchronized void close() throws StorageException {
        threads.values().forEach(ExecutorService::shutdown);
        for (ExecutorService thread : threads.values()) {
            if (!Uninterruptibly.await(Duration.ofSeconds(60), thread::awaitTermination)) {
                throw new StorageException(ErrorCode.STORAGE_FAILED, "the disk did not answer in 60 s");
            }
        }
    }
}
