package io.concordat.storage;

import io.concordat.storage.internal.FileLog;
import io.concordat.storage.internal.files.Volume;
import io.concordat.storage.internal.segments.SegmentStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * The stores that can hold the log of a data directory: the values of {@code log.store}. The files show which one a
 * directory has. If {@code log/segments} has a file, it holds the log, whatever else is there.
 */
public enum LogStore {
    ROCKSDB,
    SEGMENTS;

    public static LogStore named(String setting) {
        return valueOf(setting.toUpperCase(Locale.ROOT));
    }

    static LogStore of(Path data) throws IOException {
        Path segments = segments(data);
        // Any file counts: segments that have lost their manifest must be refused, and not replaced by another log.
        return Files.exists(segments) && !Volume.holdsNoFile(segments) ? SEGMENTS : ROCKSDB;
    }

    static boolean holdsLog(Path data) throws IOException {
        return of(data) == SEGMENTS || Files.exists(data.resolve("log/CURRENT"));
    }

    /** Below {@code log}, which may be a volume of its own. */
    static Path segments(Path data) {
        return data.resolve("log").resolve("segments");
    }

    /** Opens the store that the directory has; a new one is RocksDB. */
    static FileLog open(Path data, boolean sync, long reserve) throws IOException {
        return of(data) == SEGMENTS
                ? SegmentStore.open(segments(data), sync, reserve)
                : RocksStore.open(data.resolve("log"), sync);
    }

    String setting() {
        return name().toLowerCase(Locale.ROOT);
    }
}
