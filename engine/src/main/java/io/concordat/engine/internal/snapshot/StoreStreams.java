package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.Bytes;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Cuts the checkpoints of a durable store into pieces while they are read. Each reader has one stream and gets its
 * pieces in order, so a request never costs more than a few pieces. Thread-safe; blocks on the store.
 */
final class StoreStreams {
    /** How far requests may be out of order, and so how many pieces are kept for each reader. */
    static final int WINDOW = 4;

    private static final Logger LOG = Logs.of(StoreStreams.class);

    private final ConcurrentMap<Integer, Cursor> cursors = new ConcurrentSkipListMap<>();

    record Content(String checkpoint, long bytes) {}

    static int pieces(long bytes) {
        return Math.toIntExact((bytes + SnapshotId.CHUNK_BYTES - 1) / SnapshotId.CHUNK_BYTES);
    }

    static int length(long bytes, int piece) {
        return (int) Math.min(SnapshotId.CHUNK_BYTES, bytes - (long) piece * SnapshotId.CHUNK_BYTES);
    }

    /** Null if the reader is not near this piece. One of the first pieces begins the stream again. */
    @Nullable
    Bytes piece(int reader, Content content, int number, Callable<InputStream> open) throws Exception {
        return cursors.computeIfAbsent(reader, same -> new Cursor()).piece(content, number, open);
    }

    void close(String checkpoint) {
        cursors.values().stream().filter(cursor -> cursor.reads(checkpoint)).forEach(Cursor::reset);
    }

    void keepOnly(Set<Integer> readers) {
        cursors.forEach((reader, cursor) -> {
            if (!readers.contains(reader)) {
                cursor.reset();
            }
        });
    }

    private static final class Cursor {
        private final TreeMap<Integer, Bytes> recent = new TreeMap<>();
        private volatile @Nullable Content content;
        private @Nullable InputStream in;
        private int next;

        boolean reads(String checkpoint) {
            Content present = content;
            return present != null && present.checkpoint().equals(checkpoint);
        }

        synchronized @Nullable Bytes piece(Content wanted, int number, Callable<InputStream> open) throws Exception {
            boolean near = wanted.equals(content) && number >= next - WINDOW && number < next + WINDOW;
            if (!near && number >= WINDOW) {
                return null;
            }
            try {
                if (!near) {
                    reset();
                    content = wanted;
                    in = open.call();
                }
                while (next <= number) {
                    advance(wanted.bytes());
                }
                return recent.get(number);
            } catch (Throwable e) {
                reset();
                throw e;
            }
        }

        private void advance(long bytes) throws IOException {
            byte[] piece = new byte[length(bytes, next)];
            boolean last = next + 1 == pieces(bytes);
            if (in == null || in.readNBytes(piece, 0, piece.length) < piece.length || (last && in.read() >= 0)) {
                throw new IOException("the stream does not have the " + bytes + " bytes that summary() has named");
            }
            recent.put(next, Bytes.wrap(piece));
            recent.remove(next++ - WINDOW);
            if (last) {
                closeStream();
            }
        }

        synchronized void reset() {
            closeStream();
            content = null;
            recent.clear();
            next = 0;
        }

        private void closeStream() {
            InputStream open = in;
            in = null;
            try {
                if (open != null) {
                    open.close();
                }
            } catch (IOException | RuntimeException e) {
                LOG.warn("a stream of the durable store could not be closed", e);
            }
        }
    }
}
