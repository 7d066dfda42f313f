package io.concordat.storage;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.runtime.internal.Uninterruptibly;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import io.concordat.storage.internal.legacy.FormatOneText;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/** A directory of plain files. Thread-safe as far as its names belong to one thread each. */
final class FileFolder implements SnapshotFolder {
    private final Path directory;
    private final boolean sync;
    private final FreeSpace space;
    private volatile boolean spendsReserve;
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private boolean closed; // under lock
    private volatile @Nullable String failure;

    /** Files whose names on the disk have digits of another script, by their names with ASCII digits. */
    private final Map<String, Path> localized = new ConcurrentHashMap<>();

    private FileFolder(Path directory, boolean sync, FreeSpace space) {
        this.space = space;
        this.directory = directory;
        this.sync = sync;
    }

    /** Creates the directory if it is not there yet. */
    static FileFolder open(Path directory, boolean sync, FreeSpace space) throws IOException {
        DurableFiles.createDirectories(DurableFiles.parentOf(directory));
        DurableFiles.createDirectories(directory);
        FileFolder folder = new FileFolder(directory, sync, space);
        for (String name : folder.list()) {
            Path old = folder.localized.remove(name);
            if (old != null) {
                PortableFiles.rename(old, directory.resolve(name));
                folder.syncNames();
            }
        }
        return folder;
    }

    /** For looking only; a directory that is missing looks empty. */
    static FileFolder openReadOnly(Path directory) {
        return new FileFolder(directory, false, new FreeSpace(directory, 0));
    }

    @Override
    public List<String> list() throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        Set<String> names = new TreeSet<>();
        for (Path file : Volume.list(directory)) {
            String name = String.valueOf(file.getFileName());
            if (!isAscii(name)) {
                name = FormatOneText.withAsciiDigits(Volume.name(directory, file));
                if (!isAscii(name)) {
                    continue;
                }
                localized.put(name, file);
            }
            names.add(name);
        }
        return List.copyOf(names);
    }

    private static boolean isAscii(String name) {
        return name.chars().allMatch(c -> c < 128);
    }

    @Override
    public Bytes read(String name, int most) throws IOException {
        Path file = localized.getOrDefault(name, directory.resolve(name));
        long size = Files.size(file);
        if (size > most) {
            throw new IOException(name + " has " + size + " bytes, at most " + most + " are expected");
        }
        // Not through a channel: an interrupt would close it, and the file would pass for damaged.
        return Bytes.wrap(Files.readAllBytes(file));
    }

    private interface Change {
        void run() throws IOException;
    }

    /** Changes may run concurrently. After {@link #close} they are refused: nothing may change after the seal. */
    private void change(Change change) throws IOException {
        lock.readLock().lock();
        try {
            if (closed) {
                throw new IOException("the disk is closed");
            }
            change.run();
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Waits for changes in progress and refuses later ones. */
    void close() {
        lock.writeLock().lock();
        closed = true;
        lock.writeLock().unlock();
    }

    @Override
    public void write(String name, Bytes content) throws IOException {
        write(name, content, spendsReserve);
    }

    @Override
    public void writeFromReserve(String name, Bytes content) throws IOException {
        write(name, content, true);
    }

    private void write(String name, Bytes content, boolean fromReserve) throws IOException {
        mustBeSound();
        if (!(fromReserve ? space.keepsHalfTheReserve(content.length()) : space.hasRoomFor(content.length()))) {
            throw new IOException(
                    fromReserve
                            ? "free space is below half of disk.reserve"
                            : "free space is below disk.reserve plus a quarter, which snapshots leave free");
        }
        change(() -> Uninterruptibly.onFiles(() -> fill(name, content)));
    }

    @Override
    public void spendReserve(boolean allowed) {
        spendsReserve = allowed;
    }

    private void fill(String name, Bytes content) throws IOException {
        try (FileChannel channel = FileChannel.open(
                directory.resolve(name),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE)) {
            DurableFiles.writeFully(
                    channel, ByteBuffer.wrap(content.backingArray(), content.backingOffset(), content.length()), 0);
        }
    }

    @Override
    public void sync(String name) throws IOException {
        // Linux syncs the file, whichever descriptor wrote it.
        force(directory.resolve(name));
    }

    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    private void mustBeSound() throws IOException {
        if (failure != null) {
            throw new IOException(failure);
        }
    }

    private void force(Path path) throws IOException {
        mustBeSound();
        if (sync) {
            try {
                DurableFiles.sync(path);
            } catch (SyncFailedException e) {
                failure = e.getMessage();
                throw e;
            }
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        change(() -> PortableFiles.rename(directory.resolve(from), directory.resolve(to)));
    }

    @Override
    public void delete(String name) throws IOException {
        change(() -> PortableFiles.deleteIfExists(directory.resolve(name)));
    }

    @Override
    public void syncNames() throws IOException {
        force(directory);
    }

    /**
     * Compares the free space of a file system with a reserve: RocksDB does not recover from a write that finds no
     * space. Thread-safe.
     */
    static final class FreeSpace {
        private final Path directory;
        final long reserve;
        private volatile @Nullable FileStore store;
        private boolean shortOf;

        FreeSpace(Path directory, long reserve) {
            this.directory = directory;
            this.reserve = reserve;
        }

        /**
         * Whether 125% of the reserve stays free after writing {@code bytes}. Snapshots must stop before the log has
         * to.
         */
        boolean hasRoomFor(long bytes) throws IOException {
            return usable() - bytes >= reserve + reserve / 4;
        }

        boolean keepsHalfTheReserve(long bytes) throws IOException {
            return usable() - bytes >= reserve / 2;
        }

        /**
         * Once short, it stays short until a quarter more than the reserve is free, so that it does not change all the
         * time.
         */
        synchronized boolean isShort() throws IOException {
            shortOf = usable() < (shortOf ? reserve + reserve / 4 : reserve);
            return shortOf;
        }

        /** The store is found once, because that reads the table of all mounts. */
        long usable() throws IOException {
            FileStore found = store;
            if (found == null) {
                found = Files.getFileStore(directory);
                store = found;
            }
            return found.getUsableSpace();
        }
    }
}
