package io.concordat.storage.internal.segments;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.RecordFormat;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header of one atomic write: the mark of the segment u64, number u64, offset u32, length u32, digest u32, and the
 * CRC32C of these fields. The {@link Operation}s follow, and zeros up to a multiple of eight bytes.
 *
 * @param number counts the writes of the store, from 1
 * @param offset the offset of this header in its segment, because a disk may return the intact bytes of another
 *     location
 * @param length the length of the operations
 * @param digest the digest of the operations' headers. A write that replaces a torn one has its number and its offset,
 *     so the operations of the two could otherwise be mixed
 */
record Frame(long number, int offset, int length, int digest) {
    static final int HEADER_BYTES = 32;
    static final int ALIGNMENT = Long.BYTES;
    static final int MOST_LENGTH = Integer.MAX_VALUE - (1 << 20);

    /** The bytes that a frame takes whose operations have {@code length} bytes. */
    static int size(int length) {
        return (HEADER_BYTES + length + ALIGNMENT - 1) & -ALIGNMENT;
    }

    static int digest(List<Bytes> operationHeaders) {
        CRC32C crc = new CRC32C();
        operationHeaders.forEach(header -> crc.update(header.backingArray(), header.backingOffset(), header.length()));
        return (int) crc.getValue();
    }

    /** Where the next frame begins. */
    int end() {
        return offset + size(length);
    }

    Bytes header(long mark) {
        Bytes fields = new ByteWriter(HEADER_BYTES - Integer.BYTES)
                .u64(mark)
                .u64(number)
                .u32(offset)
                .u32(length)
                .u32(digest)
                .toBytes();
        return new ByteWriter(HEADER_BYTES)
                .raw(fields)
                .u32(RecordFormat.crc(fields))
                .toBytes();
    }

    /** The header in {@code stored}, or null unless it is intact and was written to this place. */
    static @Nullable Frame read(Bytes stored, long mark, int offset) {
        if (stored.length() < HEADER_BYTES) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(stored.backingArray(), stored.backingOffset(), HEADER_BYTES);
        boolean ofThisUse = in.getLong() == mark;
        Frame frame = new Frame(in.getLong(), in.getInt(), in.getInt(), in.getInt());
        boolean intact = in.getInt() == RecordFormat.crc(stored.slice(0, HEADER_BYTES - Integer.BYTES));
        boolean possible = frame.offset == offset && frame.length >= 0 && frame.length <= MOST_LENGTH - offset;
        return ofThisUse && intact && possible ? frame : null;
    }
}
