package io.concordat.storage;

import io.concordat.engine.internal.log.disk.SlotFile;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * What tells a slot file from its copies: the inodes of the file and its directory, and when the file was created.
 * Inodes of removed files are used again, and no tool that copies files can set the time of creation.
 *
 * <p>Whether that time is reported depends on the JDK: on Linux, 17.0.15 reports it and 17.0.10 does not. So two times
 * are compared only if both are known.
 *
 * @param inodes 0 where there are none
 * @param created 0 if it is unknown
 * @param lastKnown {@code created}, or else what an earlier run has noted for these inodes
 */
record SlotIdentity(long inodes, long created, long lastKnown) {
    static final SlotIdentity NONE = new SlotIdentity(0, 0, 0);

    /** The note follows the slots: inodes u64, time of creation u64. */
    private static final int NOTE_AT = SlotFile.SLOTS * SlotFile.SLOT_BYTES;

    private static final int NOTE_BYTES = 2 * Long.BYTES;

    static SlotIdentity of(Path file, FileChannel channel) throws IOException {
        try {
            long own = ((Number) Files.getAttribute(file, "unix:ino")).longValue();
            long directory = ((Number) Files.getAttribute(DurableFiles.parentOf(file), "unix:ino")).longValue();
            return noted((own * 1_000_003 + directory) * 1_000_003, created(file), channel);
        } catch (UnsupportedOperationException | IllegalArgumentException e) {
            return NONE;
        }
    }

    /** A watermark stores only the sum of both parts. The note lets a JDK without creation times take it apart. */
    static SlotIdentity noted(long inodes, long created, FileChannel channel) throws IOException {
        ByteBuffer note = ByteBuffer.wrap(Arrays.copyOf(DurableFiles.read(channel, NOTE_AT, NOTE_BYTES), NOTE_BYTES));
        long before = note.getLong() == inodes ? note.getLong() : 0;
        if (created != 0 && created != before) {
            try {
                // The sync of the first watermark covers it.
                DurableFiles.writeFully(
                        channel, note.clear().putLong(inodes).putLong(created).flip(), NOTE_AT);
            } catch (IOException full) {
                // A full disk must not stop the start. Without the note, the file is at worst taken for a copy.
            }
        }
        return new SlotIdentity(inodes, created, created == 0 ? before : created);
    }

    long id() {
        return inodes + created;
    }

    boolean matches(long storedId) {
        return storedId == inodes || storedId == inodes + lastKnown;
    }

    /**
     * In nanoseconds; 0 where the file system or the JDK lacks it. Java then returns the time of the last write, which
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
}
