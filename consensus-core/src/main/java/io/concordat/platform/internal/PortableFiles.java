package io.concordat.platform.internal;

import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The operations on files that differ between POSIX and Windows.
 *
 * <p>Windows has no modes, and Java cannot sync a directory there. It also refuses to replace a file that is open, and
 * often to rename or delete it. A client that reads {@code epochs}, or a virus scanner, must not stop a node that way,
 * so these operations wait about two seconds for the file to be closed.
 */
public final class PortableFiles {
    private static final long LONGEST_PAUSE_MILLIS = 1_024;

    private PortableFiles() {}

    interface Attempt<T> {
        T run() throws IOException;
    }

    public static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** The attributes that create {@code path} with a mode such as {@code rw-------}. Windows inherits the access. */
    public static FileAttribute<?>[] mode(Path path, String mode) {
        return isPosix(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    /** Syncs a file, or under POSIX a directory. */
    public static void sync(Path path) throws IOException {
        boolean posix = isPosix(path);
        if (posix || !Files.isDirectory(path)) {
            // Windows syncs only files that are open for writing.
            StandardOpenOption access = posix ? StandardOpenOption.READ : StandardOpenOption.WRITE;
            try (FileChannel channel = onceClosed(path, () -> FileChannel.open(path, access))) {
                sync(channel, path);
            }
        }
    }

    /**
     * Syncs the open file {@code path}.
     *
     * @throws SyncFailedException if the disk has reported a loss. A second try would succeed on pages that the kernel
     *     has already dropped
     */
    static void sync(FileChannel channel, Path path) throws IOException {
        try {
            channel.force(true);
        } catch (ClosedChannelException interrupted) {
            throw interrupted;
        } catch (IOException e) {
            SyncFailedException failed =
                    new SyncFailedException("a sync of " + path + " has failed: " + e.getMessage());
            failed.initCause(e);
            throw failed;
        }
    }

    /** Renames atomically, and replaces a file that has the new name. */
    public static void rename(Path from, Path to) throws IOException {
        onceClosed(to, () -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
    }

    public static void delete(Path path) throws IOException {
        if (!deleteIfExists(path)) {
            throw new NoSuchFileException(path.toString());
        }
    }

    public static boolean deleteIfExists(Path path) throws IOException {
        return onceClosed(path, () -> Files.deleteIfExists(path));
    }

    static <T> T onceClosed(Path path, Attempt<T> attempt) throws IOException {
        for (long pause = 1; ; pause *= 2) {
            try {
                return attempt.run();
            } catch (FileSystemException e) {
                if (isPosix(path) || !mayBeOpen(e) || pause > LONGEST_PAUSE_MILLIS) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
            }
        }
    }

    /** A sharing violation has no class of its own. A deleted file may stay in its directory until it is closed. */
    private static boolean mayBeOpen(FileSystemException e) {
        return e instanceof AccessDeniedException
                || e instanceof DirectoryNotEmptyException
                || e.getClass() == FileSystemException.class;
    }
}
