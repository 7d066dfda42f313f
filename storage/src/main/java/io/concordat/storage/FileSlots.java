package io.concordat.storage;

import io.concordat.bytes.Bytes;
import io.concordat.engine.disk.Completion;
import io.concordat.engine.disk.SlotFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Two slots in a preallocated file: overwriting them changes no metadata, so a sync is one small write. */
final class FileSlots implements SlotFile {
    private final FileChannel channel;
    private final Executor syncing;
    private final boolean sync;
    private final long fileId;
    private volatile @Nullable String failure;

    FileSlots(FileChannel channel, Executor syncing, boolean sync, long fileId) {
        this.fileId = fileId;
        this.channel = channel;
        this.syncing = syncing;
        this.sync = sync;
    }

    /** @param syncing where syncs wait for the disk, so that they run beside the log's own */
    static FileSlots open(Path file, Executor syncing, boolean sync) throws IOException {
        boolean created = !Files.exists(file);
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        int size = SLOTS * SLOT_BYTES;
        if (channel.size() < size) {
            // Also for a file cut short: what is missing reads as never written.
            int missing = (int) (size - channel.size());
            DurableFiles.writeFully(channel, ByteBuffer.allocate(missing), channel.size());
            channel.force(true);
        }
        if (created) {
            DurableFiles.sync(DurableFiles.parentOf(file));
        }
        return new FileSlots(channel, syncing, sync, fileId(file));
    }

    /** Read-only slots have no file id: reading a copy is always safe. */
    static FileSlots openReadOnly(Path file) throws IOException {
        return new FileSlots(FileChannel.open(file, StandardOpenOption.READ), Runnable::run, false, 0);
    }

    /**
     * The inodes of the file and its directory, and when the file was created: inodes of removed files are used again,
     * and no tool that copies files can set the time of creation. 0 where there are no inodes.
     */
    private static long fileId(Path file) throws IOException {
        try {
            long own = ((Number) Files.getAttribute(file, "unix:ino")).longValue();
            long directory = ((Number) Files.getAttribute(DurableFiles.parentOf(file), "unix:ino")).longValue();
            return (own * 1_000_003 + directory) * 1_000_003 + created(file);
        } catch (UnsupportedOperationException | IllegalArgumentException e) {
            return 0;
        }
    }

    /**
     * In nanoseconds; 0 where the file system does not store it. Java then returns the time of the last write, which
     * is set to 0 first to distinguish the two.
     */
    private static long created(Path file) throws IOException {
        try {
            Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        } catch (FileSystemException notOwner) {
            // Only the owner may set times. A container with a new user id writes the file through its group.
            return storesCreationTimes(DurableFiles.parentOf(file)) ? creationNanos(file) : 0;
        }
        return creationNanos(file);
    }

    private static boolean storesCreationTimes(Path directory) throws IOException {
        Path probe = Files.createTempFile(directory, ".probe", "");
        try {
            Files.setLastModifiedTime(probe, FileTime.fromMillis(0));
            return creationNanos(probe) != 0;
        } finally {
            Files.delete(probe);
        }
    }

    private static long creationNanos(Path file) throws IOException {
        FileTime created = Files.readAttributes(file, BasicFileAttributes.class).creationTime();
        return created.to(TimeUnit.NANOSECONDS);
    }

    @Override
    public long fileId() {
        return fileId;
    }

    @Override
    public Bytes read(int slot) throws IOException {
        byte[] content = DurableFiles.read(channel, (long) slot * SLOT_BYTES, SLOT_BYTES);
        return Bytes.wrap(Arrays.copyOf(content, SLOT_BYTES));
    }

    @Override
    public void write(int slot, Bytes content) throws IOException {
        if (failure != null) {
            throw new IOException(failure);
        }
        if (content.length() != SLOT_BYTES || slot < 0 || slot >= SLOTS) {
            throw new IOException("slot " + slot + " takes " + SLOT_BYTES + " bytes, not " + content.length());
        }
        try {
            DurableFiles.writeFully(channel, ByteBuffer.wrap(content.toArray()), (long) slot * SLOT_BYTES);
        } catch (IOException e) {
            failure = "watermark write failed: " + e.getMessage();
            throw e;
        }
    }

    @Override
    public void sync(Completion completion) {
        syncing.execute(() -> {
            String reason = force();
            if (reason == null) {
                completion.done();
            } else {
                completion.failed(reason);
            }
        });
    }

    private @Nullable String force() {
        if (failure == null && sync) {
            try {
                channel.force(false);
            } catch (IOException e) {
                // A second try would succeed on pages the kernel has already dropped.
                failure = "watermark sync failed: " + e.getMessage();
            }
        }
        return failure;
    }

    boolean healthy() {
        return failure == null;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
