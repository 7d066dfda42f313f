package io.concordat.storage.internal.files;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.platform.internal.Owner;
import io.concordat.platform.internal.PartialFile;
import io.concordat.platform.internal.PartialFile.Access;
import io.concordat.platform.internal.PartialFile.Content;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.runtime.internal.Uninterruptibly;
import io.concordat.storage.internal.legacy.FormatOneText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What {@link Files} lacks: syncs, complete reads and writes, and small text files that end with their checksum. */
public final class DurableFiles {
    private static final String CHECKSUM = "crc32c ";

    private DurableFiles() {}

    /** Replaces {@code file} by {@code lines} and their checksum, atomically; synced when it returns. */
    public static void write(Path file, String lines) throws IOException {
        replace(file, lines + CHECKSUM + checksum(Bytes.utf8(lines)) + "\n");
    }

    /** As {@link #write}, without a checksum. */
    public static void replace(Path file, String text) throws IOException {
        replace(file, Content.of(text), Access.USUAL);
    }

    /** As {@link #replace(Path, String)}, for a file that only its owner may read. */
    public static void replaceSecret(Path file, String text) throws IOException {
        replace(file, Content.of(text), Access.SECRET);
    }

    /** As {@link #replace(Path, String)}, with the bytes of {@code from}. */
    public static void copy(Path from, Path to) throws IOException {
        replace(to, out -> Files.copy(from, out), Access.USUAL);
    }

    private static void replace(Path file, Content content, Access access) throws IOException {
        try (PartialFile next = PartialFile.of(file)) {
            Uninterruptibly.onFiles(() -> next.write(content, access));
            next.publish();
        }
        sync(parentOf(file));
    }

    /** Moves a file, also to another volume. After a crash it is whole in at least one of the two places. */
    public static void move(Path from, Path to) throws IOException {
        try {
            PortableFiles.rename(from, to);
        } catch (AtomicMoveNotSupportedException e) {
            Path partial = to.resolveSibling(to.getFileName() + PartialFile.ENDING);
            Files.copy(from, partial, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
            sync(partial);
            PortableFiles.rename(partial, to);
        }
        sync(parentOf(to));
        PortableFiles.deleteIfExists(from);
        sync(parentOf(from));
    }

    /** The lines without their checksum, or null when the file is not what was written. */
    public static @Nullable String read(Path file) throws IOException {
        // Latin-1 keeps every byte apart, so that no damage is decoded away.
        String all = Files.readString(file, StandardCharsets.ISO_8859_1);
        int at = all.lastIndexOf(CHECKSUM);
        if (at < 0) {
            return null;
        }
        byte[] bytes = all.substring(0, at).getBytes(StandardCharsets.ISO_8859_1);
        String lines = new String(bytes, StandardCharsets.UTF_8);
        boolean intact = Stream.of(bytes, FormatOneText.summed(lines))
                .anyMatch(summed -> all.substring(at).equals(CHECKSUM + checksum(Bytes.wrap(summed)) + "\n"));
        return intact ? lines : null;
    }

    /** The CRC32C, as text. */
    public static String checksum(Bytes bytes) {
        return String.format(Locale.ROOT, "%08x", RecordFormat.crc(bytes));
    }

    /** Up to {@code most} bytes from {@code from} on; fewer at the end of the file. */
    public static byte[] read(FileChannel file, long from, int most) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(0, Math.min(most, file.size() - from)));
        int count = 0;
        while (count >= 0 && bytes.hasRemaining()) {
            count = file.read(bytes, from + bytes.position());
        }
        return bytes.array();
    }

    public static void writeFully(FileChannel file, ByteBuffer content, long from) throws IOException {
        long at = from;
        while (content.hasRemaining()) {
            at += file.write(content, at);
        }
    }

    /**
     * Creates what is missing of {@code directory}, for its owner alone: the log holds the commands of every client.
     */
    public static void createDirectories(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        if (Files.notExists(parentOf(directory))) {
            createDirectories(parentOf(directory));
        }
        Files.createDirectories(directory, PortableFiles.mode(directory, "rwx------"));
        Owner.inheritWithinCluster(directory);
        sync(parentOf(directory));
    }

    public static Path parentOf(Path file) {
        Path parent = file.toAbsolutePath().getParent();
        if (parent == null) {
            throw new IllegalArgumentException(file + " has no directory");
        }
        return parent;
    }

    /**
     * Syncs a file, also one that another process wrote, or a directory: without that, a power cut may undo the
     * creation, renaming or removal of its files.
     */
    public static void sync(Path path) throws IOException {
        Uninterruptibly.onFiles(() -> PortableFiles.sync(path));
    }

    /** Syncs a directory with all it holds. This releases the locks that the process has on those files. */
    public static void syncTree(Path directory) throws IOException {
        for (Path path : Volume.walk(directory.toRealPath())) {
            sync(path);
        }
    }

    /** Deletes a directory with all it holds; does nothing when it does not exist. Does not follow links. */
    public static void deleteTree(Path directory) throws IOException {
        if (!Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        List<Path> deepestFirst;
        try (Stream<Path> all = Files.walk(directory)) {
            deepestFirst = all.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : deepestFirst) {
            PortableFiles.delete(path);
        }
    }
}
