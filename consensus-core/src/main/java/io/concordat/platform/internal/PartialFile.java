package io.concordat.platform.internal;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;

/**
 * The next content of a file. It is written under another name, synced and then renamed, so that a reader finds the old
 * content or the new one, even after a crash. Closing it deletes what was not published.
 *
 * <p>The directory is not synced. For the files of a node, call {@code DurableFiles.replace}, which does that too.
 */
public final class PartialFile implements Closeable {
    /** A crash may leave a file with this ending. */
    public static final String ENDING = ".part";

    /** Who may read the file. */
    public enum Access {
        /** As the umask allows. */
        USUAL,
        /** Only its owner, from the first byte on, where the file system has owners. */
        SECRET
    }

    /** Writes the content, and leaves the stream open. */
    public interface Content {
        void writeTo(OutputStream out) throws IOException;

        static Content of(String text) {
            return out -> out.write(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private final Path file;
    private final Path partial;
    private boolean unpublished;

    private PartialFile(Path file, String ending) {
        this.file = file;
        this.partial = file.resolveSibling(file.getFileName() + ending);
    }

    /** For a file with one writer. The name is fixed, so the next attempt replaces what a crash has left. */
    public static PartialFile of(Path file) {
        return new PartialFile(file, ENDING);
    }

    /** For a file that several processes may replace at the same time. */
    public static PartialFile ofShared(Path file) {
        return new PartialFile(file, "." + UUID.randomUUID() + ENDING);
    }

    public void write(Content content, Access access) throws IOException {
        try (FileChannel channel = open(access)) {
            unpublished = true;
            Owner.inherit(partial);
            if (access == Access.USUAL) {
                Owner.keepAccess(file, partial);
            }
            content.writeTo(Channels.newOutputStream(channel));
            PortableFiles.sync(channel, file);
        }
    }

    private FileChannel open(Access access) throws IOException {
        if (access == Access.USUAL) {
            return FileChannel.open(partial, CREATE, TRUNCATE_EXISTING, WRITE);
        }
        // A file that exists would keep its mode.
        PortableFiles.deleteIfExists(partial);
        return FileChannel.open(partial, Set.of(CREATE_NEW, WRITE), PortableFiles.mode(partial, "rw-------"));
    }

    public void publish() throws IOException {
        PortableFiles.rename(partial, file);
        unpublished = false;
    }

    @Override
    public void close() throws IOException {
        if (unpublished) {
            PortableFiles.deleteIfExists(partial);
        }
    }
}
