package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A queue of pieces in files beside the snapshots. The files are not synced, and a sweep removes those that a crash has
 * left. Thread-safe; blocks on the disk.
 */
public final class ScratchQueue {
    private static final Logger LOG = Logs.of(ScratchQueue.class);

    private final SnapshotStore store;
    private final StoreSpool files;
    private final Deque<Piece> pieces = new ArrayDeque<>();

    /** An open draft keeps a sweep from deleting the files. */
    private SnapshotStore.@Nullable Draft held;

    private int added;
    private boolean closed;

    private record Piece(String file, int length, Hash hash) {}

    public ScratchQueue(SnapshotStore store) {
        this.store = store;
        this.files = store.newSpool();
    }

    public synchronized void add(Bytes content) throws IOException {
        if (!closed) {
            held = held == null ? store.draft() : held;
            held.advanced();
            pieces.add(new Piece(files.file(added), content.length(), Hash.of(content)));
            files.put(added++, content);
        }
    }

    /** The oldest piece, exactly as it was added; null if none is left. */
    public synchronized @Nullable Bytes take() throws IOException {
        Piece piece = pieces.poll();
        if (piece == null) {
            return null;
        }
        Bytes content = files.folder().read(piece.file(), piece.length());
        files.folder().delete(piece.file());
        if (!Hash.of(content).equals(piece.hash())) {
            throw new IOException("the file " + piece.file() + " has changed since it was written; check the disk");
        }
        return content;
    }

    /** Deletes the remaining pieces, and ignores further ones. */
    public synchronized void close() {
        closed = true;
        if (held != null) {
            held.abandon();
            try {
                files.delete();
            } catch (IOException e) {
                LOG.debug("temporary files are deleted later: {}", e.getMessage());
            }
        }
    }
}
