package io.concordat.storage;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.storage.DataDirectory.Identity;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The data directory of a stopped node, or a copy. Unlike a {@link StoppedDirectory}, not even its lock is written. */
public final class InspectedDirectory implements Closeable {
    private final Path path;
    private final @Nullable DirectoryLock lock;

    /** @throws StorageException DIRECTORY_IN_USE naming the process; USAGE if it is no data directory */
    public InspectedDirectory(Path path) throws IOException {
        this.path = path;
        this.lock = DirectoryLock.borrow(path);
    }

    /** The number of its node. Throws if that node is not of this cluster. */
    public int node(Bytes cluster) throws IOException {
        int node = Identity.read(path.resolve("IDENTITY")).node();
        DataDirectory.identity(path, cluster, node);
        return node;
    }

    /** A broken seal is only a warning, because what is still intact may be worth reading. */
    public Disk read(Consumer<String> warnings) throws IOException {
        if (!LogStore.holdsLog(path)) {
            throw new StorageException(ErrorCode.USAGE, path + " holds no log");
        }
        Seal.Mismatch broken = Seal.exists(path) ? Seal.verify(path) : null;
        if (broken != null) {
            warnings.accept(path.resolve(broken.file())
                    + " has changed since the node stopped, so data may be missing. Run `concordat verify`.");
        }
        return ReadOnlyDisk.open(path);
    }

    @Override
    public void close() throws IOException {
        if (lock != null) {
            lock.close();
        }
    }
}
