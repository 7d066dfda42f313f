package io.concordat.files;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Objects;

/** Writes a {@link BackupFile}. It gets its name only when it is whole and synced. Not thread-safe. */
public final class BackupWriter implements Closeable {
    private final Path file;
    private final Path partial;
    private final FileChannel channel;
    private final MessageDigest digest = Hash.newDigest();
    private final OutputStream out;

    /** Throws {@link ConfigRefused} if {@code file} exists and is no backup. */
    public BackupWriter(Path file) throws IOException {
        requireReplaceable(file);
        this.file = file;
        // Only the owner may read a temporary file, and a backup holds the data of every client.
        this.partial = Files.createTempFile(directoryOf(file), file.getFileName() + ".", ".part");
        this.channel = FileChannel.open(partial, StandardOpenOption.WRITE);
        this.out = new DigestOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)), digest);
        raw(BackupFile.TITLE);
    }

    private static void requireReplaceable(Path file) throws IOException {
        if (!Files.isDirectory(directoryOf(file))) {
            throw ConfigRefused.usage(
                    "there is no directory " + directoryOf(file), "a file in a directory that exists");
        }
        boolean empty = Files.isRegularFile(file) && Files.size(file) == 0;
        if (Files.exists(file) && !empty && !BackupFile.isBackup(file)) {
            throw ConfigRefused.usage(
                    file + " exists and is no backup; nothing was touched", "a new file, or an earlier backup");
        }
    }

    private static Path directoryOf(Path file) {
        return Objects.requireNonNullElse(file.toAbsolutePath().getParent(), file);
    }

    /** Called first. */
    public void head(BackupHead head) throws IOException {
        sized(head.encode());
    }

    /** Begins the next group of the configuration. Its chunks follow. */
    public void snapshot(SnapshotId id, Bytes manifest) throws IOException {
        sized(id.encode(new ByteWriter(128)).toBytes());
        sized(manifest);
    }

    public void chunk(Bytes content) throws IOException {
        sized(content);
    }

    /** Replaces an earlier backup atomically. Returns the size of the file. */
    public long finish() throws IOException {
        raw(Bytes.wrap(digest.digest()));
        out.flush();
        channel.force(true);
        long size = channel.size();
        channel.close();
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        // Windows cannot open a directory.
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            try (FileChannel names = FileChannel.open(directoryOf(file))) {
                names.force(true);
            }
        }
        return size;
    }

    private void sized(Bytes part) throws IOException {
        raw(new ByteWriter(4).u32(part.length()).toBytes());
        raw(part);
    }

    private void raw(Bytes part) throws IOException {
        out.write(part.backingArray(), part.backingOffset(), part.length());
    }

    /** Removes what was written, unless it was finished. */
    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally {
            Files.deleteIfExists(partial);
        }
    }
}
