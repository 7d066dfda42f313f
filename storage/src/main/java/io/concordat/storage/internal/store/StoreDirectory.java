package io.concordat.storage.internal.store;

import io.concordat.api.DurableStore.Summary;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.state.store.StoreContent;
import io.concordat.engine.internal.state.store.StoreState;
import io.concordat.engine.internal.state.store.StoreTotals;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.NativeLibrary;
import io.concordat.storage.internal.files.NativePath;
import io.concordat.storage.internal.store.RocksDatabase.Mode;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A store's directory, with {@code working}, {@code checkpoints/NAME} and {@code scratch}. A checkpoint shares its
 * tables with the working database by hard links. It is built in {@code scratch} and renamed, so it is whole or absent.
 */
public final class StoreDirectory implements KeyedStore, Closeable {
    private static final String SUMMARY = "SUMMARY";
    private static final String SEAL = "SEAL";

    private final Path directory;
    private final boolean linked;
    private final Path working;
    private final Path checkpoints;
    private final Path scratch;
    private final NativePath nativePath;
    private final StoreLock lock;
    private final StoreState state;
    private volatile RocksDatabase database;

    public StoreDirectory(Path place) throws IOException {
        requireTargets(place);
        DurableFiles.createDirectories(place);
        this.directory = place.toRealPath();
        this.linked = Files.isSymbolicLink(place);
        this.working = directory.resolve("working");
        this.checkpoints = directory.resolve("checkpoints");
        this.scratch = directory.resolve("scratch");
        this.lock = new StoreLock(directory);
        NativePath opened = null;
        try {
            // The mark must be durable before other files are.
            DurableFiles.sync(directory);
            NativeLibrary.load(directory);
            DurableFiles.createDirectories(checkpoints);
            DurableFiles.deleteTree(scratch);
            Files.createDirectory(scratch);
            DurableFiles.deleteTree(working);
            opened = NativePath.of(directory);
            this.nativePath = opened;
            this.database = open(working, Mode.CREATE);
        } catch (IOException | RuntimeException e) {
            if (opened != null) {
                opened.close();
            }
            lock.close();
            throw e;
        }
        this.state = new StoreState(database, new RunFile(directory.resolve("RUN")));
    }

    private static void requireTargets(Path place) throws IOException {
        for (Path path = place; path != null && Files.notExists(path); path = path.getParent()) {
            if (Files.isSymbolicLink(path)) {
                throw new IOException(
                        path + " is a link to a missing directory: mount its volume, or correct the link");
            }
        }
    }

    /** How many stores this process has open. */
    public static int openCount() {
        return StoreLock.heldCount();
    }

    private RocksDatabase open(Path path, Mode mode) throws IOException {
        return new RocksDatabase(path, nativeName(path), mode);
    }

    private String nativeName(Path path) {
        return nativePath.name() + path.getFileSystem().getSeparator() + directory.relativize(path);
    }

    private Path resolve(Path parent, String checkpoint) throws IOException {
        lock.requireHeld();
        if (!checkpoint.matches("[0-9a-f-]{1,100}")) {
            throw new IOException(
                    "a checkpoint's name has 1 to 100 hex digits and hyphens, unlike '" + checkpoint + "'");
        }
        return parent.resolve(checkpoint);
    }

    private Path freeScratch(String checkpoint) throws IOException {
        Path path = resolve(scratch, checkpoint);
        DurableFiles.deleteTree(path);
        return path;
    }

    @Override
    public KeyedState state() {
        return state;
    }

    @Override
    public Summary summary() {
        return state.summary();
    }

    @Override
    public synchronized void save(String checkpoint) throws IOException {
        Path built = freeScratch(checkpoint);
        try {
            Bytes totals = state.flush();
            database.checkpoint(built);
            publish(built, totals);
        } finally {
            DurableFiles.deleteTree(built);
        }
    }

    @Override
    public synchronized void revert(String checkpoint) throws IOException {
        Path saved = verified(checkpoint);
        state.replace(totals(saved), () -> {
            DurableFiles.deleteTree(working);
            Files.createDirectory(working);
            for (Path file : list(saved)) {
                TableLinks.linkOrCopy(file, working);
            }
            database = open(working, Mode.CONTINUE);
            return database;
        });
    }

    /** Not synchronized, because snapshots must continue meanwhile. */
    public void purge(Duration waitForViews) throws IOException {
        try {
            Bytes unused = state.flush();
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        database.purge(waitForViews);
    }

    @Override
    public InputStream read(String checkpoint) throws IOException {
        return new StoreContent(open(verified(checkpoint), Mode.READ));
    }

    @Override
    public Summary receive(String checkpoint, InputStream content) throws IOException {
        Path built = freeScratch(checkpoint);
        try {
            StoreTotals totals;
            try (RocksDatabase received = open(built, Mode.CREATE)) {
                totals = StoreContent.copy(content, received);
                received.flush();
            }
            publish(built, totals.encode());
            return totals.summary();
        } finally {
            DurableFiles.deleteTree(built);
        }
    }

    private synchronized void publish(Path built, Bytes totals) throws IOException {
        lock.requireHeld();
        Files.write(built.resolve(SUMMARY), totals.toArray());
        Files.write(built.resolve(SEAL), seal(built).toArray());
        for (Path file : list(built)) {
            // The tables are synced already.
            if (!TableLinks.isTable(file)) {
                DurableFiles.sync(file);
            }
        }
        DurableFiles.sync(built);
        PortableFiles.rename(built, checkpoints.resolve(built.getFileName()));
        DurableFiles.sync(checkpoints);
    }

    /** Adds a checkpoint of another store, which stays as it is. For a store that is thrown away afterwards. */
    public void borrow(Path checkpoint) throws IOException {
        Path copy = Files.createDirectory(checkpoints.resolve(checkpoint.getFileName()));
        for (Path file : list(checkpoint.toAbsolutePath())) {
            TableLinks.borrow(file, copy);
        }
    }

    static StoreTotals totals(Path checkpoint) throws IOException {
        return StoreTotals.decode(Bytes.wrap(Files.readAllBytes(checkpoint.resolve(SUMMARY))));
    }

    private Path verified(String checkpoint) throws IOException {
        return verified(resolve(checkpoints, checkpoint));
    }

    /** RocksDB takes a truncated manifest for the trace of a crash, and silently opens without its last tables. */
    static Path verified(Path saved) throws IOException {
        Path seal = saved.resolve(SEAL);
        // The example that programs copied up to release 0.6 writes no seal.
        if (Files.exists(seal) && !Bytes.wrap(Files.readAllBytes(seal)).equals(seal(saved))) {
            throw new IOException("the manifest in " + saved + " is damaged");
        }
        return saved;
    }

    private static Bytes seal(Path checkpoint) throws IOException {
        String manifest = Files.readString(checkpoint.resolve("CURRENT")).strip();
        return Hash.of(Bytes.wrap(Files.readAllBytes(checkpoint.resolve(manifest))))
                .bytes();
    }

    @Override
    public List<String> checkpoints() throws IOException {
        return list(checkpoints).stream()
                .map(each -> each.getFileName().toString())
                .toList();
    }

    @Override
    public void delete(String checkpoint) throws IOException {
        Path gone = freeScratch(checkpoint);
        PortableFiles.rename(resolve(checkpoints, checkpoint), gone);
        DurableFiles.sync(checkpoints);
        DurableFiles.deleteTree(gone);
    }

    @Override
    public synchronized void close() throws IOException {
        try (lock;
                nativePath) {
            state.closeDatabase();
        }
    }

    /** Closes the store and deletes its directory. The mark goes last, so that a crash leaves a store that opens. */
    public void erase() throws IOException {
        close();
        for (Path file : list(directory)) {
            if (!file.endsWith(StoreLock.FILE) && !file.endsWith(StoreLock.OF_THE_VOLUME)) {
                DurableFiles.deleteTree(file);
            }
        }
        DurableFiles.sync(directory);
        PortableFiles.deleteIfExists(directory.resolve(StoreLock.FILE));
        // No store could be opened through a link without a target.
        if (!linked) {
            // Fails for a mount point, which may stay.
            boolean unused = directory.toFile().delete();
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
