package io.concordat.engine.internal.snapshot;

import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Gives each running backup a reader number that no node has, and so a pin and a stream of the durable store of its
 * own. A request does not name its backup, so it goes to the reader that has served the piece before it. Thread-safe.
 */
final class BackupReaders {
    /** Each keeps one snapshot from being removed. A further backup replaces the one that was silent longest. */
    private static final int READERS = 4;

    /** Manifest and chunks can be read in any order. */
    private static final int BEFORE_THE_STORE = -1;

    /** The one that was used last is the last. */
    private final Deque<Reader> readers = new ArrayDeque<>();

    private record Reader(int number, SnapshotId id, int piece) {}

    /** {@code number}: as in {@link SnapshotServer#piece}. */
    synchronized int readerOf(SnapshotId id, int number) {
        int piece = number < id.chunks() ? BEFORE_THE_STORE : number - id.chunks();
        Reader reader = at(id, Math.max(BEFORE_THE_STORE, piece - 1));
        if (reader == null && piece > 0) {
            reader = at(id, piece); // a repeated request
        }
        if (reader == null) {
            reader = readers.size() < READERS ? new Reader(-1 - readers.size(), id, piece) : readers.getFirst();
        }
        readers.remove(reader);
        readers.addLast(new Reader(reader.number, id, piece));
        return reader.number;
    }

    private @Nullable Reader at(SnapshotId id, int piece) {
        return readers.stream()
                .filter(each -> each.piece == piece && each.id.equals(id))
                .findFirst()
                .orElse(null);
    }
}
