package io.concordat.storage;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.SlotFile;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.runtime.internal.SideBySide;
import io.concordat.storage.FileFolder.FreeSpace;
import io.concordat.storage.internal.FileLog;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import io.concordat.storage.internal.history.HistoryAppender;
import io.concordat.storage.internal.history.HistoryLimits;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A node's disk: the log in its {@link LogStore}, a small file of slots per group. Owns its directory. Thread-safe. */
public final class RocksDisk implements Disk {
    private static final Logger LOG = Logs.of(RocksDisk.class);

    private final DataDirectory directory;
    private final FileLog store;
    private final boolean sync;
    private final Map<Integer, FileSlots> slots = new ConcurrentHashMap<>();
    private final Map<Integer, FileFolder> folders = new ConcurrentHashMap<>();
    /** Creating a group's files waits for the disk, so different groups do it at the same time. */
    private final Map<Integer, Object> groupLocks = new ConcurrentHashMap<>();

    private final ReadWriteLock closing = new ReentrantReadWriteLock();
    private final WatermarkSyncs syncs = new WatermarkSyncs();
    private final FreeSpace space;
    private boolean closed;
    private volatile @Nullable HistoryAppender history;
    private volatile @Nullable String failure;

    private RocksDisk(DataDirectory directory, FileLog store, boolean sync, FreeSpace space) {
        this.space = space;
        this.directory = directory;
        this.store = store;
        this.sync = sync;
    }

    /**
     * Opens the log in {@code directory}, which belongs to the disk from here on, also when opening fails.
     *
     * @param sync false trades every guarantee about power cuts for speed; say so wherever status is shown
     * @throws StorageException STORAGE_FAILED when the store finds damage
     */
    public static RocksDisk open(DataDirectory directory, boolean sync) throws IOException {
        return open(directory, sync, 0);
    }

    private static RocksDisk open(DataDirectory directory, boolean sync, long reserve) throws IOException {
        try {
            FileLog store = LogStore.open(directory.path(), sync, reserve);
            return new RocksDisk(directory, store, sync, new FreeSpace(directory.path(), reserve));
        } catch (IOException | RuntimeException | Error e) {
            directory.close();
            throw e;
        }
    }

    /**
     * As {@link #open(DataDirectory, boolean)}, and formats the groups of a node that never ran. An interrupted first
     * start is repeated on what it left; a log that has been in use refuses to be formatted.
     *
     * @param reserve bytes that must stay free on the file system, see {@link #shortOfSpace}
     */
    public static RocksDisk open(DataDirectory directory, boolean sync, long reserve, Format format)
            throws IOException {
        RocksDisk disk = open(directory, sync, reserve);
        if (!directory.fresh()) {
            return disk;
        }
        try {
            format.on(disk);
            directory.formatted();
            return disk;
        } catch (IOException | RuntimeException | Error e) {
            disk.abandon();
            throw e;
        }
    }

    /** Call it at most once, before the replicas start. */
    public void keepHistory(Bytes cluster, HistoryLimits limits) {
        history = HistoryAppender.start(directory.path(), cluster, limits, store);
    }

    /** Empty unless a history is kept. */
    public Optional<HistoryAppender> history() {
        return Optional.ofNullable(history);
    }

    @Override
    public void keep(EpochHistory epochs, @Nullable Configuration charter, LogEntry entry) {
        HistoryAppender writer = history;
        if (writer != null) {
            writer.keep(epochs, charter, entry);
        }
    }

    @Override
    public KeyValueStore store() {
        return store;
    }

    @Override
    public SlotFile slots(int group) throws IOException {
        closing.readLock().lock();
        try {
            if (closed) {
                throw new IOException("the disk is closed");
            }
            return once(slots, group, "slots", file -> FileSlots.open(file, syncs.of(group), sync));
        } finally {
            closing.readLock().unlock();
        }
    }

    @Override
    public SnapshotFolder snapshots(int group) throws IOException {
        closing.readLock().lock();
        try {
            return once(folders, group, "snapshots", folder -> FileFolder.open(folder, sync, space));
        } finally {
            closing.readLock().unlock();
        }
    }

    private <T> T once(Map<Integer, T> opened, int group, String kind, SideBySide.Step<Path, T, IOException> opening)
            throws IOException {
        synchronized (groupLocks.computeIfAbsent(group, same -> new Object())) {
            T open = opened.get(group);
            if (open == null) {
                open = opening.apply(pathOf(kind, group));
                opened.put(group, open);
            }
            return open;
        }
    }

    @Override
    public SortedSet<Integer> groups() throws IOException {
        SortedSet<Integer> groups = new TreeSet<>();
        for (String kind : List.of("slots", "snapshots")) {
            Path folder = directory.path().resolve(kind);
            for (Path file : Files.isDirectory(folder) ? Volume.list(folder) : List.<Path>of()) {
                String name = String.valueOf(file.getFileName());
                if (name.matches("\\d{1,9}")) {
                    groups.add(Integer.valueOf(name));
                }
            }
        }
        return groups;
    }

    @Override
    public void remove(int group) throws IOException {
        closing.readLock().lock();
        try {
            if (closed) {
                throw new IOException("the disk is closed");
            }
            FileFolder folder = folders.remove(group);
            if (folder != null) {
                folder.close();
            }
            FileSlots open = slots.remove(group);
            if (open != null) {
                open.close();
            }
            groupLocks.remove(group);
            if (Files.exists(pathOf("snapshots", group))) {
                DurableFiles.deleteTree(pathOf("snapshots", group));
            }
            PortableFiles.deleteIfExists(pathOf("slots", group));
        } finally {
            closing.readLock().unlock();
        }
    }

    private Path pathOf(String kind, int group) {
        return directory.path().resolve(kind).resolve(Integer.toUnsignedString(group));
    }

    @Override
    public boolean shortOfSpace() throws IOException {
        return space.isShort();
    }

    @Override
    public long freeBytes() throws IOException {
        return space.usable();
    }

    @Override
    public long reserveBytes() {
        return space.reserve;
    }

    @Override
    public Optional<String> failure() {
        return Optional.ofNullable(failure).or(store::failure).or(() -> folders.values().stream()
                .flatMap(folder -> folder.failure().stream())
                .findFirst());
    }

    /** Reports that the sync of another file in the data directory has failed. */
    public void syncFailed(SyncFailedException cause) {
        failure = cause.getMessage();
    }

    /**
     * Closes everything and seals the directory. There is no seal after a failed write, because the content is not
     * known then, nor over an {@code IDENTITY} that was replaced.
     */
    @Override
    public void close() throws IOException {
        close(true);
    }

    @Override
    public void abandon() throws IOException {
        close(false);
    }

    private void close(boolean seal) throws IOException {
        closing.writeLock().lock();
        try {
            closeOnce(seal);
        } finally {
            closing.writeLock().unlock();
        }
    }

    private void closeOnce(boolean seal) throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        boolean interrupted = false;
        try (directory) {
            folders.values().forEach(FileFolder::close);
            history().ifPresent(HistoryAppender::close);
            syncs.close();
            // An interrupt would close the channels that the last syncs and the seal need.
            interrupted = Thread.interrupted();
            boolean healthy = seal && failure().isEmpty() && identityIntact();
            for (FileSlots open : slots.values()) {
                healthy &= open.healthy();
                open.close();
            }
            store.close();
            if (healthy) {
                Seal.write(directory.path());
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private boolean identityIntact() throws IOException {
        boolean intact = directory.identityIntact();
        if (!intact) {
            LOG.error(
                    "{}/IDENTITY was replaced while the node ran, and the next start will refuse it. Delete the"
                            + " file: the node then writes it again and keeps its log",
                    directory.path());
        }
        return intact;
    }
}
