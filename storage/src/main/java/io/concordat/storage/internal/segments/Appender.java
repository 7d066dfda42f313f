package io.concordat.storage.internal.segments;

import io.concordat.bytes.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Appends bytes to a segment in whole blocks, as direct I/O demands. The last block is filled with zeros, and written
 * again with the next bytes, as the page cache would do. Not thread-safe.
 */
final class Appender implements Closeable {
    private static final int BUFFER_BYTES = 1 << 20;

    private final WriteMode mode;
    private final ByteBuffer buffer;
    private final byte[] zeros;
    private @Nullable SegmentOutput output;

    /** Where the buffer begins in the file. */
    private long base;

    Appender(WriteMode mode) {
        this.mode = mode;
        this.buffer = mode.buffer(BUFFER_BYTES);
        this.zeros = new byte[mode.block()];
    }

    void continueAt(Segment segment, int offset) throws IOException {
        close();
        output = mode.opener().open(segment.path);
        int begin = offset & -mode.block();
        base = begin;
        buffer.clear();
        put(segment.read(begin, offset - begin));
    }

    void put(Bytes bytes) throws IOException {
        int done = 0;
        while (done < bytes.length()) {
            int count = Math.min(buffer.remaining(), bytes.length() - done);
            buffer.put(bytes.backingArray(), bytes.backingOffset() + done, count);
            done += count;
            if (!buffer.hasRemaining()) {
                write();
            }
        }
    }

    /** Ends a frame. It is durable when this returns. */
    void finish() throws IOException {
        buffer.put(zeros, 0, -buffer.position() & (Frame.ALIGNMENT - 1));
        write();
        if (mode.sync()) {
            Objects.requireNonNull(output).sync();
        }
    }

    /** Writes the buffer, and keeps its incomplete last block. */
    private void write() throws IOException {
        int length = buffer.position();
        int complete = length & -mode.block();
        buffer.put(zeros, 0, -length & (mode.block() - 1));
        Objects.requireNonNull(output).write(buffer.flip(), base);
        buffer.limit(length).position(complete).compact();
        base += complete;
    }

    @Override
    public void close() throws IOException {
        if (output != null) {
            output.close();
        }
    }
}
