package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;

/** Neighbouring chunks of a snapshot, read one by one: all of them need not fit the heap beside what is built. */
final class ChunkStream extends InputStream {
    private final SnapshotStore store;
    private final Manifest manifest;
    private final int end;
    private int next;
    private Bytes chunk = Bytes.EMPTY;
    private int at;

    private ChunkStream(SnapshotStore store, Manifest manifest, int first, int end) {
        this.store = store;
        this.manifest = manifest;
        this.next = first;
        this.end = end;
    }

    static ChunkStream keyed(SnapshotStore store, Manifest manifest) {
        return new ChunkStream(store, manifest, 0, manifest.keyedChunks());
    }

    /** The state machine's own structure. */
    static ChunkStream own(SnapshotStore store, Manifest manifest) {
        return new ChunkStream(
                store, manifest, manifest.keyedChunks(), manifest.chunks().size());
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        while (at == chunk.length()) {
            if (next == end) {
                return -1;
            }
            chunk = store.wholeChunk(manifest, next++);
            at = 0;
        }
        int count = Math.min(length, chunk.length() - at);
        System.arraycopy(chunk.backingArray(), chunk.backingOffset() + at, into, offset, count);
        at += count;
        return count;
    }
}
