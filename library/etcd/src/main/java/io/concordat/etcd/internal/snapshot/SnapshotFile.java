package io.concordat.etcd.internal.snapshot;

import io.concordat.bytes.MalformedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** A file whose content says where to read next, and may be wrong. */
record SnapshotFile(FileChannel channel) {
    /** No line and no page of a snapshot is longer. */
    static final int MAX_PART_BYTES = 256 << 20;

    long size() throws IOException {
        return channel.size();
    }

    byte[] read(long offset, long length) throws IOException, MalformedException {
        if (offset < 0 || length < 0 || length > MAX_PART_BYTES || offset > size() - length) {
            throw new MalformedException("it has no part of " + length + " bytes at the offset " + offset);
        }
        byte[] part = new byte[(int) length];
        for (ByteBuffer rest = ByteBuffer.wrap(part); rest.hasRemaining(); ) {
            if (channel.read(rest, offset + rest.position()) < 0) {
                throw new MalformedException("it became shorter while it was read");
            }
        }
        return part;
    }
}
