package io.concordat.engine.internal.snapshot;

import io.concordat.api.StateMachine.Frozen;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.BooleanSupplier;

/** The content of a durable store in numbered files beside the snapshots, until the store has taken it. Blocks. */
record StoreSpool(SnapshotFolder folder, String prefix, String suffix) {
    /** Where a restore leaves it for the first start, because a restore runs without the state machine. */
    static StoreSpool restored(SnapshotFolder folder, long index) {
        return new StoreSpool(folder, "restored-" + index + "-", "");
    }

    String file(int piece) {
        return prefix + piece + suffix;
    }

    void put(int piece, Bytes content) throws IOException {
        folder.write(file(piece), content);
    }

    /** Writes all of it, and syncs the files but not their names. */
    void fill(Frozen content, long bytes) throws IOException {
        put(0, Bytes.EMPTY);
        int[] pieces = {0};
        long[] written = {0};
        try (OutputStream out = new ChunkCutter((chunk, piece) -> {
            put(pieces[0]++, piece);
            written[0] += piece.length();
        })) {
            content.writeTo(out);
        }
        if (written[0] != bytes) {
            throw new IOException("the durable store has " + written[0] + " bytes, and its summary names " + bytes);
        }
        for (int piece = 0; piece < Math.max(1, pieces[0]); piece++) {
            folder.sync(file(piece));
        }
    }

    /** Whether it was filled and {@link #delete} has not begun. */
    boolean exists() throws IOException {
        return folder.list().contains(file(0));
    }

    /** Fails as soon as it is {@code cancelled}. With {@code once}, a file is deleted when it has been read. */
    PieceStream stream(long bytes, boolean once, BooleanSupplier cancelled) {
        return new PieceStream(0, StoreStreams.pieces(bytes), piece -> {
            if (cancelled.getAsBoolean()) {
                throw new IOException("the content is not needed any more");
            }
            Bytes content = folder.read(file(piece), SnapshotId.CHUNK_BYTES);
            if (once) {
                folder.delete(file(piece));
            }
            return content;
        });
    }

    void delete() throws IOException {
        if (exists()) {
            folder.delete(file(0));
            folder.syncNames();
        }
        for (String file : folder.list()) {
            if (file.startsWith(prefix) && file.endsWith(suffix)) {
                folder.delete(file);
            }
        }
    }
}
