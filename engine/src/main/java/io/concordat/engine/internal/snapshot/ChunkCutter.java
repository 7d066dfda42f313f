package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.snapshot.Manifest.Chunk;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * Cuts the bytes of one section after the other in chunks; where depends on the section's content alone. One buffer
 * serves all: to grow a new one for each chunk took three times its size, most of it too large for a young
 * generation. Not thread-safe.
 */
public final class ChunkCutter extends OutputStream {
    private final Sink sink;
    private int section;
    private byte[] buffer = new byte[8 << 10];
    private int filled;

    /** Takes one chunk after the other. */
    interface Sink {
        void take(Chunk chunk, Bytes content) throws IOException;
    }

    ChunkCutter(Sink sink) {
        this.sink = sink;
    }

    /** What is written from here on, until it is closed, belongs to {@code section}. */
    public ChunkCutter section(int next) {
        section = next;
        return this;
    }

    /** A 32-bit length, then the bytes. */
    public void sized(Bytes bytes) throws IOException {
        write(new ByteWriter(4).u32(bytes.length()).toBytes().toArray());
        write(bytes.backingArray(), bytes.backingOffset(), bytes.length());
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b});
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
        int part;
        for (int done = 0; done < length; done += part) {
            part = Math.min(length - done, Chunk.MAX - filled);
            if (filled + part > buffer.length) {
                int larger = Math.max(2 * buffer.length, filled + part);
                buffer = Arrays.copyOf(buffer, Math.min(Chunk.MAX, larger));
            }
            System.arraycopy(from, offset + done, buffer, filled, part);
            filled += part;
            if (filled == Chunk.MAX) {
                close();
            }
        }
    }

    /** Ends the section. */
    @Override
    public void close() throws IOException {
        if (filled > 0) {
            Bytes content = Bytes.wrap(Arrays.copyOf(buffer, filled));
            filled = 0;
            sink.take(new Chunk(section, content.length(), Hash.of(content), RecordFormat.crc(content)), content);
        }
    }
}
