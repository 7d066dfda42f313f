package io.concordat.storage;

import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.platform.internal.Owner;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Only one node in one process may use a directory. The kernel releases the lock of a killed process. */
final class DirectoryLock implements AutoCloseable {
    /** For systems that cannot lock a directory. */
    private static final Set<Path> HELD_HERE = ConcurrentHashMap.newKeySet();

    /** {@code LOCK} begins with the holder's process id. It stays unlocked, or Windows would let no one read it. */
    private static final int PID_BYTES = 18;

    private final Closeable guard;
    private final FileChannel channel;

    private DirectoryLock(Closeable guard, FileChannel channel) {
        this.guard = guard;
        this.channel = channel;
    }

    /**
     * Reserves the directory within this JVM; null if it is taken. This precedes every use of {@code LOCK}, because
     * closing a second channel on a file drops the process's lock (POSIX). The JVM's table of locks covers all class
     * loaders, and a shared lock on the directory itself hinders no other process.
     */
    private static @Nullable Closeable guard(Path directory) throws IOException {
        Path real = directory.toRealPath();
        FileChannel channel = null;
        try {
            channel = FileChannel.open(real);
            if (channel.tryLock(0, 1, true) == null) {
                throw new IOException(real + " is locked");
            }
            return channel;
        } catch (OverlappingFileLockException | IOException e) {
            if (channel != null) {
                channel.close();
            }
            return e instanceof IOException && HELD_HERE.add(real) ? () -> HELD_HERE.remove(real) : null;
        }
    }

    static DirectoryLock take(Path directory) throws IOException {
        return take(directory, true);
    }

    /**
     * Locks the directory of a stopped node for reading, without changing it; null for a copy, which has no {@code
     * LOCK}. A shared lock conflicts with that of a node, and needs no permission to write.
     *
     * @throws StorageException USAGE when it is no data directory; DIRECTORY_IN_USE when a process runs on it;
     *     STORAGE_FAILED when this user cannot find out whether one does
     */
    static @Nullable DirectoryLock borrow(Path directory) throws IOException {
        if (!Files.exists(directory.resolve("IDENTITY"))) {
            throw new StorageException(ErrorCode.USAGE, directory + " is not a data directory: it has no IDENTITY");
        }
        if (!Files.exists(directory.resolve("LOCK"))) {
            return null;
        }
        try {
            return take(directory, false);
        } catch (AccessDeniedException e) {
            throw new StorageException(
                    ErrorCode.STORAGE_FAILED,
                    e.getFile() + " cannot be read by this user: whether a node runs here is not known",
                    e);
        }
    }

    static synchronized OptionalLong holder(Path directory) throws IOException {
        if (Files.notExists(directory.resolve("LOCK"))) {
            return OptionalLong.empty();
        }
        Path file = directory.toRealPath().resolve("LOCK");
        Closeable guard = guard(directory);
        if (guard == null) {
            return OptionalLong.of(ProcessHandle.current().pid());
        }
        try (guard;
                FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            if (tryLock(channel, true)) {
                return OptionalLong.empty();
            }
            String pid = pid(channel);
            return OptionalLong.of(pid.matches("[0-9]+") ? Long.parseLong(pid) : 0);
        }
    }

    private static synchronized DirectoryLock take(Path directory, boolean sign) throws IOException {
        Path file = directory.toRealPath().resolve("LOCK");
        Closeable guard = guard(directory);
        if (guard == null) {
            throw inUse(directory, ProcessHandle.current().pid() + " (this process)");
        }
        FileChannel channel = null;
        try {
            channel = sign
                    ? FileChannel.open(
                            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)
                    : FileChannel.open(file, StandardOpenOption.READ);
            boolean locked = tryLock(channel, !sign);
            // Another process that asks for the holder has the lock for a moment.
            for (int tries = 0; !locked && tries < 20; tries++) {
                LockSupport.parkNanos(10_000_000);
                locked = tryLock(channel, !sign);
            }
            if (!locked) {
                // Readers share the lock and write nothing, so the file has the id of a node that has ended.
                throw sign && tryLock(channel, true) ? beingRead(directory) : inUse(directory, pid(channel));
            }
            if (sign) {
                Owner.inherit(file);
                channel.truncate(0);
                String pid = ProcessHandle.current().pid() + "\n";
                channel.write(ByteBuffer.wrap(pid.getBytes(StandardCharsets.US_ASCII)), 0);
            }
            return new DirectoryLock(guard, channel);
        } catch (IOException e) {
            if (channel != null) {
                channel.close();
            }
            guard.close();
            throw e;
        }
    }

    private static boolean tryLock(FileChannel channel, boolean shared) throws IOException {
        try {
            return channel.tryLock(PID_BYTES, Long.MAX_VALUE - PID_BYTES, shared) != null;
        } catch (OverlappingFileLockException e) {
            // Where a directory cannot be locked, the guard does not cover other class loaders.
            return false;
        }
    }

    private static String pid(FileChannel channel) throws IOException {
        return new String(DurableFiles.read(channel, 0, PID_BYTES), StandardCharsets.US_ASCII).strip();
    }

    private static StorageException beingRead(Path directory) {
        return new StorageException(
                ErrorCode.DIRECTORY_IN_USE,
                Advice.with(
                        directory + " is in use: `concordat inspect`, `verify` or a recovery's preview reads it",
                        "Wait for that command or end it. If it prints into a pager, close the pager."));
    }

    private static StorageException inUse(Path directory, String pid) {
        return new StorageException(
                ErrorCode.DIRECTORY_IN_USE, directory + " is in use by process " + (pid.isEmpty() ? "?" : pid));
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            guard.close();
        }
    }
}
