package io.concordat.cli.inspect;

import io.concordat.error.internal.Advice;
import io.concordat.files.FileErrors;
import io.concordat.node.internal.process.NodeShutdown;
import io.concordat.node.internal.restore.BorrowedStores;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * A temporary directory for the stores of one inspection, created at its first use. It may hold a copy of all data, so
 * it is also deleted after Ctrl-C. A lock shows that it is in use, so the next inspection deletes what a kill has left.
 */
final class ScratchDirectory implements BorrowedStores.Scratch, Closeable {
    private static final String PREFIX = "concordat-inspect-";
    private static final String LOCK = "LOCK";
    private static final String STORES = "stores";

    private final Path parent;
    private @Nullable Path directory;
    private @Nullable FileChannel lock;

    ScratchDirectory(Path parent) {
        this.parent = parent;
    }

    @Override
    public synchronized Path directory() throws IOException {
        if (directory == null) {
            try {
                directory = Files.createTempDirectory(parent, PREFIX);
            } catch (IOException e) {
                throw new IOException(
                        Advice.with(
                                "a machine on disk needs a temporary directory: " + FileErrors.describe(e),
                                "Name a writable one with -Djava.io.tmpdir=DIR in CONCORDAT_JAVA_OPTIONS."),
                        e);
            }
            Runtime.getRuntime().addShutdownHook(new Thread(() -> NodeShutdown.closeEach(this)));
            deleteAbandoned(directory);
            // Others must never find the file unlocked.
            Path unnamed = directory.resolve(LOCK + ".part");
            lock = FileChannel.open(unnamed, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            lock.lock();
            PortableFiles.rename(unnamed, directory.resolve(LOCK));
        }
        return directory.resolve(STORES);
    }

    private void deleteAbandoned(Path own) throws IOException {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path other : all) {
                try {
                    if (Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own)) && isFree(other)) {
                        delete(other);
                    }
                } catch (IOException | UncheckedIOException | OverlappingFileLockException inUse) {
                    // Another inspection is creating, using or deleting it.
                }
            }
        }
    }

    private static boolean isFree(Path other) throws IOException {
        try (FileChannel file = FileChannel.open(other.resolve(LOCK), StandardOpenOption.WRITE)) {
            return file.tryLock() != null;
        }
    }

    /** The lock's file goes last, so that an interrupted deletion is repeated. */
    private static void delete(Path scratch) throws IOException {
        DurableFiles.deleteTree(scratch.resolve(STORES));
        DurableFiles.deleteTree(scratch);
    }

    @Override
    public synchronized void close() throws IOException {
        try (FileChannel held = lock) {
            if (directory != null) {
                delete(directory);
            }
        }
    }
}
