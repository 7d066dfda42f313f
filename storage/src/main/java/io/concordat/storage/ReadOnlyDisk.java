package io.concordat.storage;

import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.SlotFile;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import io.concordat.storage.internal.segments.StoppedSegments;
import java.io.IOException;
import java.nio.file.Path;

/** The disk of a stopped node, opened without writing to its directory or to any other. */
final class ReadOnlyDisk implements Disk {
    private final Path directory;
    private final KeyValueStore store;

    private ReadOnlyDisk(Path directory, KeyValueStore store) {
        this.directory = directory;
        this.store = store;
    }

    static ReadOnlyDisk open(Path directory) throws IOException {
        KeyValueStore store = LogStore.of(directory) == LogStore.SEGMENTS
                ? StoppedSegments.open(LogStore.segments(directory))
                : RocksStore.openReadOnly(directory.resolve("log"));
        return new ReadOnlyDisk(directory, store);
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
        return ReadOnlySlots.of(directory.resolve("slots").resolve(Integer.toUnsignedString(group)));
    }

    @Override
    public SnapshotFolder snapshots(int group) {
        return FileFolder.openReadOnly(directory.resolve("snapshots").resolve(Integer.toUnsignedString(group)));
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}
