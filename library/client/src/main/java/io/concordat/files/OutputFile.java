package io.concordat.files;

import io.concordat.bytes.Bytes;
import io.concordat.files.PathTarget.Kind;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.text.internal.Logs;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A path that a user has named for a result. Links are followed. A file is replaced atomically, when the new content is
 * whole and synced, and keeps its mode and owner. A pipe, device or descriptor is written as it is.
 *
 * <p>Opening shows that the path can be written, and leaves nothing on the disk. So a command opens its output before
 * it changes the cluster. Every failure names the path and the cause. Not thread-safe.
 */
public final class OutputFile implements Closeable {
    private static final Logger LOG = Logs.of(OutputFile.class);
    private static final int BUFFER_BYTES = 1 << 20;

    /** More than a receipt takes. */
    private static final int TRIAL_BYTES = 16 << 10;

    private final Path name;
    private final PathTarget target;
    private final Content content;
    private final Path partial;
    private final Runnable removal = this::removePartial;
    private @Nullable OutputStream direct;
    private @Nullable FileChannel channel;
    private @Nullable OutputStream buffered;
    private long written;

    /** What is written. */
    public enum Content {
        TEXT,
        /** Not for a terminal. Only its owner may read a new file. */
        PRIVATE_DATA
    }

    private OutputFile(Path name, PathTarget target, Content content) {
        this.name = name;
        this.target = target;
        this.content = content;
        this.partial = PathTarget.directoryOf(target.path()).resolve(".concordat-" + UUID.randomUUID() + ".part");
    }

    /** Waits for the reader of a named pipe. Throws {@link ConfigRefused} if this is no place for a file. */
    public static OutputFile open(Path name, Content content) throws IOException {
        try {
            OutputFile output = new OutputFile(name, PathTarget.of(name), content);
            if (output.target.kind() == Kind.STREAM) {
                output.openStream();
            } else {
                output.tryFile();
            }
            return output;
        } catch (FileSystemException e) {
            throw FileErrors.about(name, e);
        }
    }

    private void openStream() throws IOException {
        if (content == Content.PRIVATE_DATA && target.isTerminal()) {
            throw ConfigRefused.usage(name + " is a terminal, and the data is binary", "a file, or a pipe");
        }
        if (target.descriptor() == 0 || target.isReadOnlyDescriptor()) {
            throw ConfigRefused.usage(name + " is not open for writing", "a file, or a pipe");
        }
        direct = isStandard()
                ? new FileOutputStream(isStandardOutput() ? FileDescriptor.out : FileDescriptor.err)
                : Files.newOutputStream(target.path(), StandardOpenOption.WRITE, StandardOpenOption.APPEND);
    }

    private void tryFile() throws IOException {
        Path directory = PathTarget.directoryOf(target.path());
        if (target.kind() == Kind.DIRECTORY) {
            throw ConfigRefused.usage(name + " is a directory", "the name of a file");
        }
        if (!Files.isDirectory(directory)) {
            throw ConfigRefused.usage(
                    "cannot write " + name + ": there is no directory " + directory,
                    "a file in a directory that exists");
        }
        try {
            write(Bytes.wrap(new byte[TRIAL_BYTES]));
            flush();
        } finally {
            close();
        }
        // A rename would replace a file that its owner has protected.
        if (target.kind() == Kind.FILE && !Files.isWritable(target.path())) {
            throw new AccessDeniedException(name.toString());
        }
    }

    private boolean isStandard() {
        return target.descriptor() == 1 || target.descriptor() == 2;
    }

    /** Then nothing else may be printed there. */
    public boolean isStandardOutput() {
        return target.descriptor() == 1;
    }

    /** Whether {@link #finish} replaces a file. */
    public boolean replacesFile() {
        return target.kind() == Kind.FILE;
    }

    public void write(Bytes bytes) throws IOException {
        if (buffered == null) {
            buffered = new BufferedOutputStream(direct == null ? createPartial() : direct, BUFFER_BYTES);
        }
        written += bytes.length();
        try {
            buffered.write(bytes.backingArray(), bytes.backingOffset(), bytes.length());
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private synchronized OutputStream createPartial() throws IOException {
        if (!Unfinished.begin(removal)) {
            throw new InterruptedIOException("cannot write " + name + ": the process is ending");
        }
        FileAttribute<?>[] mode = content == Content.PRIVATE_DATA || replacesFile()
                ? PortableFiles.mode(partial, "rw-------")
                : new FileAttribute<?>[0];
        try {
            channel = FileChannel.open(partial, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode);
        } catch (FileSystemException e) {
            throw FileErrors.about(name, e);
        }
        return Channels.newOutputStream(channel);
    }

    private void flush() throws IOException {
        try {
            if (buffered != null) {
                buffered.flush();
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Discards what was written. Returns false if a reader may have some of it already. */
    public boolean beginAgain() throws IOException {
        if (direct != null && written >= BUFFER_BYTES) {
            return false;
        }
        discard();
        return true;
    }

    /** Writes all of the content, and finishes. */
    public void finish(String text) throws IOException {
        write(Bytes.utf8(text));
        finish();
    }

    /** Returns the number of bytes written. A file is durable afterwards. */
    public long finish() throws IOException {
        write(Bytes.EMPTY);
        flush();
        try {
            if (channel != null) {
                channel.force(true);
                channel.close();
                publish();
            }
        } catch (IOException e) {
            throw failed(e);
        }
        long bytes = written;
        close();
        return bytes;
    }

    private void publish() throws IOException {
        if (PortableFiles.isPosix(partial) && Files.isRegularFile(target.path())) {
            inheritAccess(Files.readAttributes(target.path(), PosixFileAttributes.class));
        }
        PortableFiles.rename(partial, target.path());
        target.syncName();
    }

    private void inheritAccess(PosixFileAttributes old) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(partial, PosixFileAttributeView.class);
        try {
            // The mode must not open the file to another group than before.
            view.setGroup(old.group());
            view.setPermissions(old.permissions());
            view.setOwner(old.owner());
        } catch (FileSystemException notPermitted) {
            // Only root may give a file away, and some file systems have no owners. It stays with its writer.
        }
    }

    private IOException failed(IOException cause) {
        return new IOException("cannot write " + name + ": " + FileErrors.reason(cause), cause);
    }

    private synchronized void removePartial() {
        try {
            PortableFiles.deleteIfExists(partial);
        } catch (IOException e) {
            LOG.error("cannot remove {}", FileErrors.describe(e));
        }
    }

    private void discard() throws IOException {
        buffered = null;
        written = 0;
        try {
            if (channel != null) {
                channel.close();
                PortableFiles.deleteIfExists(partial);
            }
        } finally {
            channel = null;
            Unfinished.end(removal);
        }
    }

    /** Unless it was finished, a file stays as it was. */
    @Override
    public void close() throws IOException {
        discard();
        if (direct != null && !isStandard()) {
            direct.close();
        }
    }
}
