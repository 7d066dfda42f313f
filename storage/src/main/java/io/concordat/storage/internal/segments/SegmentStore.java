package io.concordat.storage.internal.segments;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.Completion;
import io.concordat.storage.internal.FileLog;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The records of all groups in segments. Writes complete before they return. Keys are those of the log's records. */
public final class SegmentStore implements FileLog {
    public static final int SEGMENT_BYTES = 16 << 20;

    private final SegmentRecords records;
    private final SegmentLog log;
    private final SegmentCleaner cleaner;
    private final Upkeep upkeep;
    private final AtomicLong syncs = new AtomicLong();
    private final AtomicBoolean closed = new AtomicBoolean();

    private SegmentStore(SegmentRecords records, SegmentLog log, SegmentCleaner cleaner, Upkeep upkeep) {
        this.records = records;
        this.log = log;
        this.cleaner = cleaner;
        this.upkeep = upkeep;
    }

    /**
     * Makes an empty store in a new folder.
     *
     * @param segmentBytes a multiple of 16 KiB
     */
    public static void create(Path folder, int segmentBytes) throws IOException {
        DurableFiles.createDirectories(folder);
        new SegmentManifest(segmentBytes, 1, 1, 0).write(folder);
    }

    /**
     * Reads and checks all segments.
     *
     * @param reserve the free bytes of the file system that spare segments must not take
     * @throws io.concordat.engine.internal.log.disk.StorageException STORAGE_FAILED, caused by a {@link SegmentDamage}
     */
    public static SegmentStore open(Path folder, boolean sync, long reserve) throws IOException {
        Spares.Space space = Files.getFileStore(folder)::getUsableSpace;
        return open(folder, WriteMode.of(folder, sync), reserve, space, Background.thread());
    }

    static SegmentStore open(Path path, WriteMode mode, long reserve, Spares.Space space, Background background)
            throws IOException {
        SegmentManifest manifest = SegmentManifest.read(path);
        SegmentReplay found = SegmentReplay.of(path, manifest);
        SegmentFolder.tidy(path, manifest);
        int nextNumber =
                manifest.firstSegment() + found.used().size() + found.spares().size();
        SegmentFolder folder = new SegmentFolder(path, found.spares(), nextNumber);
        SegmentRecords records = new SegmentRecords(found.index, found.used());
        SegmentLog log = new SegmentLog(records, folder, mode, manifest.segmentBytes());
        try {
            log.resume(found);
            Spares spares = new Spares(folder, mode, manifest.segmentBytes(), reserve, space);
            if (found.last() == null) {
                spares.prepare();
            }
            SegmentCleaner cleaner = new SegmentCleaner(records, log, spares, path, manifest);
            return new SegmentStore(
                    records, log, cleaner, new Upkeep(log, cleaner, spares, background, manifest.segmentBytes()));
        } catch (IOException | RuntimeException | Error e) {
            try (records;
                    log) {
                throw e;
            }
        }
    }

    @Override
    public void write(List<Change> changes, Completion completion) {
        List<Operation> operations = new ArrayList<>(changes.size());
        for (Change change : changes) {
            operations.add(Operation.of(change));
        }
        try {
            upkeep.wrote(log.append(operations));
        } catch (IOException e) {
            completion.failed(String.valueOf(e.getMessage()));
            return;
        }
        syncs.incrementAndGet();
        completion.done();
    }

    @Override
    public @Nullable Bytes get(Bytes key) throws IOException {
        return records.get(Key.of(key));
    }

    @Override
    public void scan(Bytes from, Bytes to, Visitor visitor) throws IOException {
        records.scan(Key.bound(from), Key.bound(to), visitor);
    }

    @Override
    public void reclaim(Runnable settled) {
        upkeep.request(settled);
    }

    @Override
    public CompletableFuture<?> purge() {
        return upkeep.purge();
    }

    @Override
    public long purgeProgress() {
        return records.segments().stream()
                .findFirst()
                .map(first -> first.number)
                .orElse(0);
    }

    @Override
    public long syncs() {
        return syncs.get();
    }

    @Override
    public Optional<String> failure() {
        return log.failure();
    }

    /** Closes a store that was filled from another one. No start will take a part of the copy for a torn end. */
    public void closeSettled() throws IOException {
        upkeep.stop();
        cleaner.settle();
        close();
    }

    @Override
    public void close() throws IOException {
        if (closed.getAndSet(true)) {
            return;
        }
        try (records;
                log) {
            upkeep.stop();
        }
    }
}
