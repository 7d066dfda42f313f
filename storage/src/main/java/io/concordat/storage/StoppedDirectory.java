package io.concordat.storage;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The data directory of a stopped node. No node can start on it until this is closed. */
public final class StoppedDirectory implements Closeable {
    private final Path path;
    private final DirectoryLock lock;

    /** @throws StorageException DIRECTORY_IN_USE naming the process; USAGE if there is no such directory */
    public StoppedDirectory(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            throw new StorageException(ErrorCode.USAGE, "there is no directory " + path);
        }
        this.path = path;
        this.lock = DirectoryLock.take(path);
    }

    /**
     * Opens it without changing a byte.
     *
     * @throws StorageException if it is empty, is not that of this node, or differs from its seal
     */
    public Disk read(Bytes cluster, int node) throws IOException {
        if (!LogStore.holdsLog(path)) {
            throw new StorageException(ErrorCode.USAGE, path + " holds no log");
        }
        if (Files.exists(path.resolve("IDENTITY"))) {
            DataDirectory.identity(path, cluster, node);
        }
        Seal.mustMatch(path);
        return ReadOnlyDisk.open(path);
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
