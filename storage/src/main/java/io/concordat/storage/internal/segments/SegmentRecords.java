package io.concordat.storage.internal.segments;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/** The reading side of the log: the index, and the segments that it points into. Thread-safe. */
final class SegmentRecords implements Closeable {
    final RecordIndex index;

    private final ConcurrentNavigableMap<Integer, Segment> segments = new ConcurrentSkipListMap<>();

    /** A scan follows the index as it was when the scan began, so no segment may go before the scan ends. */
    private final ReadWriteLock reading = new ReentrantReadWriteLock();

    private boolean closed;

    SegmentRecords(RecordIndex index, List<Segment> used) {
        this.index = index;
        used.forEach(this::add);
    }

    void add(Segment segment) {
        segments.put(segment.number, segment);
    }

    /** Oldest first; the last one is being written. */
    List<Segment> segments() {
        return List.copyOf(segments.values());
    }

    @Nullable
    Bytes get(Key key) throws IOException {
        reading.readLock().lock();
        try {
            mustBeOpen();
            StoredAt place = index.get(key);
            return place == null ? null : value(key, place);
        } finally {
            reading.readLock().unlock();
        }
    }

    void scan(Key from, Key to, KeyValueStore.Visitor visitor) throws IOException {
        reading.readLock().lock();
        try {
            mustBeOpen();
            index.visit(from, to, (key, place) -> visitor.visit(key.bytes(), value(key, place)));
        } finally {
            reading.readLock().unlock();
        }
    }

    private Bytes value(Key key, StoredAt place) throws IOException {
        return Objects.requireNonNull(segments.get(place.segment())).value(key, place);
    }

    private void mustBeOpen() throws IOException {
        if (closed) {
            throw new IOException("the store is closed");
        }
    }

    /** Ends the reading of segments that the index no longer points into. Waits for the reads that are running. */
    void release(List<Segment> unused) throws IOException {
        reading.writeLock().lock();
        try {
            for (Segment segment : unused) {
                segments.remove(segment.number);
                segment.close();
            }
        } finally {
            reading.writeLock().unlock();
        }
    }

    @Override
    public void close() throws IOException {
        reading.writeLock().lock();
        try {
            closed = true;
            release(segments());
        } finally {
            reading.writeLock().unlock();
        }
    }
}
