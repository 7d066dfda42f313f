package example.released;

import io.concordat.api.DurableStore;
import io.concordat.api.StoreDigest;
import io.concordat.bytes.Bytes;
import io.concordat.node.RocksDbLibrary;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * The example that programs copied up to release 0.6. Only its name has changed, and nothing else may.
 *
 * <p>The directory holds {@code working}, {@code checkpoints/NAME} and {@code scratch}. A checkpoint shares its table
 * files with the working database by hard links. It is built in {@code scratch} and renamed, so it is whole or absent.
 *
 * <p>A call of a closed database crashes the JVM. So the working database is used, replaced and closed under one lock.
 */
public final class CopiedStore implements DurableStore, Closeable {
    /** The maximum size of a key or a value. */
    public static final int MAX_BYTES = 8 << 20;

    private static final String SUMMARY = "SUMMARY";

    /** Marks the directory as a store, and is locked while it is open. */
    private static final String MARK = "CONCORDAT-STORE";

    /** Closing a second channel to the locked file would release the lock of this process. */
    private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

    static {
        RocksDbLibrary.load();
    }

    // Commands wait while a checkpoint flushes the write buffer, so it is small.
    private static final Options OPTIONS =
            new Options().setCreateIfMissing(true).setWriteBufferSize(16 << 20);

    // The log of the group replaces the write-ahead log. Options are never closed: a transfer may outlast the store.
    private static final WriteOptions UNLOGGED = new WriteOptions().setDisableWAL(true);

    private final Path directory;
    private final Path working;
    private final Path checkpoints;
    private final Path scratch;
    private final FileChannel lock;
    private Database database;
    private boolean usedByNode;

    /** Empty until the node reverts it to a checkpoint. {@code place} is new, empty or such a store. */
    public CopiedStore(Path place) throws IOException {
        this.directory = Files.createDirectories(place).toRealPath();
        this.working = directory.resolve("working");
        this.checkpoints = directory.resolve("checkpoints");
        this.scratch = directory.resolve("scratch");
        if (!Files.exists(directory.resolve(MARK))
                && !list(directory).stream().allMatch(file -> file.endsWith("lost+found"))) {
            throw new IOException(directory + " holds other files and is no store: choose an empty directory");
        }
        if (!OPEN.add(directory)) {
            throw new IOException(directory + " is open already: open it once, before the node starts");
        }
        FileChannel mark = null;
        try {
            mark = FileChannel.open(directory.resolve(MARK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (mark.tryLock() == null) {
                throw new IOException("another process uses " + directory);
            }
            this.database = prepare();
            this.lock = mark;
        } catch (IOException | RuntimeException e) {
            if (mark != null) {
                mark.close();
            }
            OPEN.remove(directory);
            throw e;
        }
    }

    private Database prepare() throws IOException {
        sync(directory);
        Files.createDirectories(checkpoints);
        sync(directory);
        sync(directory.resolve(".."));
        deleteTree(scratch);
        Files.createDirectory(scratch);
        deleteTree(working);
        return new Database(working);
    }

    /** Without a node there are no checkpoints, and the next start would lose the data. */
    private void requireNode() {
        if (!usedByNode) {
            throw new IllegalStateException("no node uses this store: return it from StateMachine.durableStore()");
        }
    }

    public synchronized Optional<Bytes> get(Bytes key) {
        try {
            return Optional.ofNullable(rocks().get(key.toArray())).map(Bytes::wrap);
        } catch (RocksDBException e) {
            throw new UncheckedIOException(new IOException(e));
        }
    }

    private RocksDB rocks() {
        if (!database.rocks.isOwningHandle()) {
            throw new IllegalStateException("the database " + working + " is closed");
        }
        return database.rocks;
    }

    /** Key and value have at most {@link #MAX_BYTES} each. */
    public synchronized void put(Bytes key, Bytes value) {
        if (key.length() > MAX_BYTES || value.length() > MAX_BYTES) {
            throw new IllegalArgumentException("a key or value has at most " + MAX_BYTES + " bytes");
        }
        requireNode();
        get(key).ifPresent(old -> database.uncount(key, old));
        database.add(key, value);
    }

    public synchronized void remove(Bytes key) {
        get(key).ifPresent(old -> database.remove(key, old));
    }

    @Override
    public synchronized Summary summary() {
        usedByNode = true;
        return database.summary();
    }

    @Override
    public synchronized void save(String checkpoint) throws IOException {
        Path built = scratch.resolve(checkpoint);
        deleteTree(built);
        try (Checkpoint links = Checkpoint.create(rocks())) {
            links.createCheckpoint(built.toString());
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
        publish(built, database);
    }

    @Override
    public synchronized void revert(String checkpoint) throws IOException {
        if (!lock.isOpen()) {
            throw new IOException("the store of " + working + " is closed");
        }
        usedByNode = true;
        database.close();
        deleteTree(working);
        Files.createDirectory(working);
        for (Path file : list(checkpoints.resolve(checkpoint))) {
            Path copy = working.resolve(file.getFileName());
            if (isTable(file)) {
                Files.createLink(copy, file);
            } else {
                Files.copy(file, copy);
            }
        }
        database = new Database(working);
    }

    @Override
    public InputStream read(String checkpoint) throws IOException {
        try {
            return new EntryStream(RocksDB.openReadOnly(
                    OPTIONS, checkpoints.resolve(checkpoint).toString()));
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    @Override
    public Summary receive(String checkpoint, InputStream content) throws IOException {
        Path built = scratch.resolve(checkpoint);
        deleteTree(built);
        try {
            Database received = new Database(built);
            try (received;
                    FlushOptions untilDone = new FlushOptions().setWaitForFlush(true)) {
                EntryStream.forEach(new DataInputStream(content), received::add);
                received.rocks.flush(untilDone);
            }
            publish(built, received);
            return received.summary();
        } catch (RocksDBException e) {
            throw new IOException(e);
        } finally {
            deleteTree(built);
        }
    }

    private void publish(Path built, Database content) throws IOException {
        Files.write(built.resolve(SUMMARY), content.encodeSummary());
        for (Path file : list(built)) {
            // RocksDB has synced its tables.
            if (!isTable(file)) {
                sync(file);
            }
        }
        sync(built);
        Files.move(built, checkpoints.resolve(built.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        sync(checkpoints);
    }

    @Override
    public List<String> checkpoints() throws IOException {
        return list(checkpoints).stream()
                .map(each -> each.getFileName().toString())
                .toList();
    }

    @Override
    public void delete(String checkpoint) throws IOException {
        Path gone = scratch.resolve(checkpoint);
        deleteTree(gone);
        Files.move(checkpoints.resolve(checkpoint), gone, StandardCopyOption.ATOMIC_MOVE);
        sync(checkpoints);
        deleteTree(gone);
    }

    /** After the node. */
    @Override
    public synchronized void close() throws IOException {
        database.close();
        if (lock.isOpen()) {
            lock.close();
            OPEN.remove(directory);
        }
    }

    /** Table files never change. */
    private static boolean isTable(Path file) {
        return file.toString().endsWith(".sst");
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    /** Windows cannot sync a directory, and syncs only files that are open for writing. */
    private static void sync(Path file) throws IOException {
        boolean posix = file.getFileSystem().supportedFileAttributeViews().contains("posix");
        if (posix || !Files.isDirectory(file)) {
            try (FileChannel channel =
                    FileChannel.open(file, posix ? StandardOpenOption.READ : StandardOpenOption.WRITE)) {
                channel.force(true);
            }
        }
    }

    private static void deleteTree(Path top) throws IOException {
        if (Files.exists(top)) {
            try (Stream<Path> files = Files.walk(top)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /** An open database, and its summary, which each write keeps up to date. */
    private static final class Database implements AutoCloseable {
        private final RocksDB rocks;
        private StoreDigest digest = new StoreDigest();
        private long bytes;

        Database(Path directory) throws IOException {
            if (Files.exists(directory)) {
                Bytes saved = Bytes.wrap(Files.readAllBytes(directory.resolve(SUMMARY)));
                bytes = saved.u64(0);
                digest = StoreDigest.decode(saved.slice(Long.BYTES, StoreDigest.BYTES));
            }
            // A checkpoint that has lost its files must not open as an empty database.
            try (Options opening = new Options(OPTIONS).setCreateIfMissing(!Files.exists(directory))) {
                rocks = RocksDB.open(opening, directory.toString());
            } catch (RocksDBException e) {
                throw new IOException(e);
            }
        }

        void add(Bytes key, Bytes value) {
            try {
                rocks.put(UNLOGGED, key.toArray(), value.toArray());
            } catch (RocksDBException e) {
                throw new UncheckedIOException(new IOException(e));
            }
            digest.add(key, value);
            bytes += EntryStream.length(key, value);
        }

        void remove(Bytes key, Bytes value) {
            try {
                rocks.delete(UNLOGGED, key.toArray());
            } catch (RocksDBException e) {
                throw new UncheckedIOException(new IOException(e));
            }
            uncount(key, value);
        }

        void uncount(Bytes key, Bytes value) {
            digest.remove(key, value);
            bytes -= EntryStream.length(key, value);
        }

        Summary summary() {
            return new Summary(digest.hash(), bytes);
        }

        byte[] encodeSummary() {
            return ByteBuffer.allocate(Long.BYTES + StoreDigest.BYTES)
                    .putLong(bytes)
                    .put(digest.encode().toArray())
                    .array();
        }

        @Override
        public void close() {
            rocks.close();
        }
    }
}
