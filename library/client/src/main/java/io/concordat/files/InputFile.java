package io.concordat.files;

import io.concordat.bytes.Bytes;
import io.concordat.error.internal.Advice;
import io.concordat.files.PathTarget.Kind;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * A path that a user has named for reading: a file, or a pipe, device or descriptor. Those can be read only once, so
 * everyone who looks at the content uses the same instance. Every failure names the path and the cause.
 * Not thread-safe.
 */
public final class InputFile implements Closeable {
    private static final int BLOCK_BYTES = 64 << 10;

    private final Path name;
    private final PathTarget target;
    /** No channel: an interrupt would close that, and programs read their files on any thread. */
    private final InputStream stream;

    private final ByteArrayOutputStream head = new ByteArrayOutputStream();
    private @Nullable FileChannel whole;
    private boolean ended;

    private InputFile(Path name, PathTarget target, InputStream stream) {
        this.name = name;
        this.target = target;
        this.stream = stream;
    }

    /** Waits for the writer of a named pipe. Throws {@link ConfigRefused} for a directory. */
    public static InputFile open(Path name) throws IOException {
        PathTarget target = PathTarget.of(name);
        if (target.kind() == Kind.DIRECTORY) {
            throw ConfigRefused.usage(name + " is a directory", "a file");
        }
        // Standard input may be a socket or a pipe of another user, which cannot be opened by name.
        InputStream stream =
                target.descriptor() == 0 ? new FileInputStream(FileDescriptor.in) : Files.newInputStream(name);
        return new InputFile(name, target, stream);
    }

    public Path name() {
        return name;
    }

    /** Throws {@link ConfigRefused} in place of waiting for binary data that nobody can type. */
    public void refuseTerminal() {
        if (target.isTerminal()) {
            throw ConfigRefused.usage(name + " is a terminal", "a file, or a pipe");
        }
    }

    /** The first {@code most} bytes, or all if there are fewer. May be called again. */
    public Bytes first(int most) throws IOException {
        byte[] block = new byte[Math.min(most, BLOCK_BYTES)];
        while (head.size() < most && !ended) {
            head.write(block, 0, read(block));
        }
        return Bytes.wrap(head.toByteArray(), 0, Math.min(most, head.size()));
    }

    /** Returns how many bytes it has read; 0 at the end. */
    private int read(byte[] block) throws IOException {
        try {
            int length = stream.read(block);
            ended = length < 0;
            return Math.max(0, length);
        } catch (IOException e) {
            throw new FileSystemException(name.toString(), null, FileErrors.reason(e));
        }
    }

    /**
     * All of the content, to be read at any position until this is closed. A stream is first copied to a temporary file
     * in {@code TMPDIR}. On Unix that file has no name, so even a killed process leaves nothing behind.
     */
    public FileChannel whole() throws IOException {
        if (whole == null && target.kind() == Kind.FILE) {
            whole = FileChannel.open(name);
        }
        if (whole == null) {
            String variable = System.getenv().getOrDefault("TMPDIR", "");
            Path directory = Path.of(variable.isEmpty() ? System.getProperty("java.io.tmpdir") : variable);
            try {
                return copyTo(Files.createTempFile(directory, "concordat-", ".part"));
            } catch (IOException e) {
                String why = "cannot copy " + name + " to " + directory + ": " + FileErrors.reason(e);
                throw new IOException(Advice.with(why, "Name a file, or set TMPDIR to a directory with room."), e);
            }
        }
        return whole;
    }

    private FileChannel copyTo(Path temporary) throws IOException {
        FileChannel to = FileChannel.open(
                temporary, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        whole = to;
        writeAll(ByteBuffer.wrap(head.toByteArray()), to);
        byte[] block = new byte[BLOCK_BYTES];
        while (!ended) {
            writeAll(ByteBuffer.wrap(block, 0, read(block)), to);
        }
        return to;
    }

    private static void writeAll(ByteBuffer block, FileChannel to) throws IOException {
        while (block.hasRemaining()) {
            to.write(block);
        }
    }

    @Override
    public void close() throws IOException {
        if (whole != null) {
            whole.close();
        }
        if (target.descriptor() != 0) {
            stream.close();
        }
    }
}
