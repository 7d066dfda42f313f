package io.concordat.storage;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.disk.Completion.Awaited;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.internal.Advice;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import io.concordat.storage.internal.segments.SegmentDamage;
import io.concordat.storage.internal.segments.SegmentStore;
import io.concordat.storage.internal.segments.StoppedSegments;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;

/**
 * Moves the log of a locked data directory to the other store. All records are copied, and then one rename decides
 * which store counts (see {@link LogStore}). Before it the old store is whole, and after it the new one. Each start
 * deletes what is left of the store that does not count, so a crash at any step needs no repair.
 *
 * <p>{@code IDENTITY} announces segments for as long as they count, so that older releases refuse the directory.
 */
public final class StoreChange {
    private static final Logger LOG = Logs.of(StoreChange.class);
    private static final int COPY_BYTES = 4 << 20;

    private final DataDirectory directory;
    private final Path data;
    private final Path partial;
    private final int segmentBytes;
    private final Step beforeStep;

    /** Lets a test end the change. */
    interface Step {
        void run() throws IOException;
    }

    StoreChange(DataDirectory directory, int segmentBytes, Step beforeStep) {
        this.directory = directory;
        this.data = directory.path();
        this.partial = data.resolve("log").resolve("segments.part");
        this.segmentBytes = segmentBytes;
        this.beforeStep = beforeStep;
    }

    /**
     * Gives the directory the store {@code wanted}, before its disk is opened. If that fails, the directory is closed.
     *
     * @throws StorageException STORAGE_FAILED if the log is damaged or there is no room for its copy
     */
    public static void to(LogStore wanted, DataDirectory directory) throws IOException {
        try {
            new StoreChange(directory, SegmentStore.SEGMENT_BYTES, () -> {}).run(wanted);
        } catch (IOException | RuntimeException | Error e) {
            directory.close();
            throw e;
        }
    }

    void run(LogStore wanted) throws IOException {
        tidy();
        LogStore present = LogStore.of(data);
        if (present == wanted) {
            return;
        }
        if (LogStore.holdsLog(data)) {
            LOG.info("log.store has changed: copying the log from {} to {}", present.setting(), wanted.setting());
        }
        try {
            if (wanted == LogStore.SEGMENTS) {
                toSegments();
            } else {
                toRocksDb();
            }
        } catch (IOException e) {
            // The incomplete copy may have filled the disk.
            tidy();
            throw StorageException.failed(
                    Advice.with(
                            "the log cannot be moved to log.store=" + wanted.setting() + ": " + e.getMessage(),
                            isDamage(e)
                                    ? "Keep a copy of the directory. `concordat verify` names the damaged part."
                                    : "The change needs room for a second copy of the log. Free space, or start the"
                                            + " node with log.store=" + present.setting() + " again."),
                    e);
        }
        tidy();
    }

    private static boolean isDamage(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof SegmentDamage
                        || (cause instanceof RocksDBException rocks
                                && rocks.getStatus() != null
                                && rocks.getStatus().getCode() == Status.Code.Corruption));
    }

    private void toSegments() throws IOException {
        beforeStep.run();
        SegmentStore.create(partial, segmentBytes);
        // Any file, because a RocksDB that has lost some of them must be refused, and not taken for an empty log.
        if (Volume.list(data.resolve("log")).stream().anyMatch(Files::isRegularFile)) {
            try (RocksStore from = RocksStore.open(data.resolve("log"), true);
                    SegmentStore to = SegmentStore.open(partial, true, 0)) {
                copy(from, to);
                to.closeSettled();
            }
        }
        beforeStep.run();
        directory.markSegments(true);
        decide(partial, LogStore.segments(data));
    }

    private void toRocksDb() throws IOException {
        beforeStep.run();
        try (StoppedSegments from = StoppedSegments.open(LogStore.segments(data));
                RocksStore to = RocksStore.open(data.resolve("log"), true)) {
            copy(from, to);
        }
        // A start drops a damaged end of the write-ahead log. Opening moves the copy into tables.
        RocksStore.open(data.resolve("log"), true).close();
        decide(LogStore.segments(data), partial);
    }

    private void decide(Path from, Path to) throws IOException {
        beforeStep.run();
        PortableFiles.rename(from, to);
    }

    /** Deletes the store that does not count. */
    private void tidy() throws IOException {
        Path log = data.resolve("log");
        // The deciding rename must be durable first, also if a killed process has made it.
        DurableFiles.sync(log);
        boolean segments = LogStore.of(data) == LogStore.SEGMENTS;
        for (Path entry : Volume.list(log)) {
            boolean ofTheOther = segments ? !Files.isDirectory(entry) : entry.equals(LogStore.segments(data));
            if (ofTheOther || entry.equals(partial)) {
                beforeStep.run();
                DurableFiles.deleteTree(entry);
            }
        }
        beforeStep.run();
        directory.markSegments(segments);
    }

    private void copy(KeyValueStore from, KeyValueStore to) throws IOException {
        byte[] end = new byte[RecordFormat.KEY_LENGTH];
        Arrays.fill(end, (byte) -1);
        List<Change> changes = new ArrayList<>();
        long[] bytes = {0};
        from.scan(Bytes.wrap(new byte[RecordFormat.KEY_LENGTH]), Bytes.wrap(end), (key, value) -> {
            changes.add(new Change.Put(key, value));
            bytes[0] += value.length();
            if (bytes[0] >= Math.min(COPY_BYTES, segmentBytes / 4)) {
                write(to, changes);
                bytes[0] = 0;
            }
            return true;
        });
        write(to, changes);
    }

    private void write(KeyValueStore to, List<Change> changes) throws IOException {
        beforeStep.run();
        Awaited written = new Awaited();
        to.write(List.copyOf(changes), written);
        written.await("writing the copy");
        changes.clear();
    }
}
