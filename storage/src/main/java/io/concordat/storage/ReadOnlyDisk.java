package io.concordat.storage;

import io.concordat.engine.disk.Disk;
import io.concordat.engine.disk.KeyValueStore;
import io.concordat.engine.disk.SlotFile;
import io.concordat.engine.disk.SnapshotFolder;
import io.concordat.storage.internal.legacy.FormatOneSlots;
import io.concordat.storage.internal.segments.StoppedSegments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The disk of a stopped node, opened without changing a byte of its directory. */
final class ReadOnlyDisk implements Disk {
    private final Path directory;
    private final Path logs;
    private final KeyValueStore store;
    private final List<SlotFile> opened = new ArrayList<>();

    private ReadOnlyDisk(Path directory, Path logs, KeyValueStore store) {
        this.directory = directory;
        this.logs = logs;
        this.store = store;
    }

    static ReadOnlyDisk open(Path directory) throws IOException {
        // RocksDB writes a log of its own even when it only reads. It gets a temporary directory for that.
        Path logs = Files.createTempDirectory("concordat-reading");
        try {
            KeyValueStore store = LogStore.of(directory) == LogStore.SEGMENTS
                    ? StoppedSegments.open(LogStore.segments(directory))
                    : RocksStore.openReadOnly(directory.resolve("log"), logs);
            return new ReadOnlyDisk(directory, logs, store);
        } catch (IOException e) {
            DurableFiles.deleteTree(logs);
            throw e;
        }
    }

    /** Segments have no tables, and were checked when they were opened. */
    void verifyTables() throws IOException {
        if (store instanceof RocksStore rocks) {
            rocks.verifyTables();
        }
    }

    @Override
    public KeyValueStore store() {
        return store;
    }

    @Override
    public SlotFile slots(int group) throws IOException {
        Path file = directory.resolve("slots").resolve(Integer.toUnsignedString(group));
        if (FormatOneSlots.isOld(file)) {
            file = Files.write(logs.resolve("slots-" + file.getFileName()), FormatOneSlots.converted(file));
        }
        // Slots that were lost read as never written.
        SlotFile slots = Files.exists(file)
                ? FileSlots.openReadOnly(file)
                : FileSlots.open(logs.resolve("slots-" + file.getFileName()), Runnable::run, false);
        opened.add(slots);
        return slots;
    }

    @Override
    public SnapshotFolder snapshots(int group) {
        return FileFolder.openReadOnly(directory.resolve("snapshots").resolve(Integer.toUnsignedString(group)));
    }

    @Override
    public void close() throws IOException {
        for (SlotFile slots : opened) {
            slots.close();
        }
        store.close();
        DurableFiles.deleteTree(logs);
    }
}
