package io.concordat.storage.internal.store;

import io.concordat.platform.internal.Owner;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The file that marks a directory as a store. It is locked while the store is open. */
final class StoreLock implements Closeable {
    static final String FILE = "CONCORDAT-STORE";

    /** A freshly formatted volume has this folder, which only root may read. */
    static final String OF_THE_VOLUME = "lost+found";

    /** Closing a second channel to the locked file would release the lock of this process. */
    private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final FileChannel channel;

    /** {@code directory} is a real path. */
    StoreLock(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            if (!Files.exists(directory.resolve(FILE)) && !files.allMatch(file -> file.endsWith(OF_THE_VOLUME))) {
                throw new IOException(directory + " holds other files and is no store: choose an empty directory");
            }
        }
        if (!OPEN.add(directory)) {
            throw new IOException(directory + " is open already: open it once, before the node starts");
        }
        FileChannel mark = null;
        try {
            mark = FileChannel.open(directory.resolve(FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (mark.tryLock() == null) {
                throw new IOException("another process uses " + directory + ": each member needs a store of its own");
            }
        } catch (IOException | RuntimeException e) {
            if (mark != null) {
                mark.close();
            }
            OPEN.remove(directory);
            throw e;
        }
        this.directory = directory;
        this.channel = mark;
    }

    static int heldCount() {
        return OPEN.size();
    }

    void requireHeld() throws IOException {
        if (!channel.isOpen()) {
            throw new IOException("the store in " + directory + " is closed");
        }
    }

    @Override
    public void close() throws IOException {
        if (channel.isOpen()) {
            Owner.inheritAllIn(directory);
            channel.close();
            OPEN.remove(directory);
        }
    }
}
