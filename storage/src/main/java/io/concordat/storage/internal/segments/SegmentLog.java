package io.concordat.storage.internal.segments;

import io.concordat.bytes.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The writing side of the log: appends one frame at a time, syncs it, and only then shows it in the index. A frame is
 * never split. One that is larger than a segment has a segment of its own, which grows.
 *
 * <p>The first failed write is the last one, because it is unknown what it has left on the disk. Thread-safe.
 */
final class SegmentLog implements Closeable {
    private final SegmentRecords records;
    private final SegmentFolder folder;
    private final Appender appender;
    private final int segmentBytes;
    private final WriteMode mode;
    private volatile int syncedBefore;
    private @Nullable Segment head;
    private boolean closesHead;
    private int end;
    private long nextWrite;
    private boolean closed;
    private volatile @Nullable String failure;

    /** The end of the log: the newest frame is number {@code write}, and ends at {@code offset} of {@code segment}. */
    record End(int segment, int offset, long write) {}

    /** A record that was read from {@code place}, to be stored again. */
    record Copy(Operation operation, StoredAt place) {}

    SegmentLog(SegmentRecords records, SegmentFolder folder, WriteMode mode, int segmentBytes) {
        this.records = records;
        this.folder = folder;
        this.appender = new Appender(mode);
        this.segmentBytes = segmentBytes;
        this.mode = mode;
    }

    /**
     * Continues after what a start has found. The last frame is written again: the process may have ended before its
     * sync or after a failed one, and then the frame is readable without being on the disk. The segments before it are
     * synced, because that process may have run without syncs.
     */
    synchronized void resume(SegmentReplay found) throws IOException {
        nextWrite = found.nextWrite();
        Frame last = found.last();
        if (last != null) {
            Segment segment = found.used().get(found.used().size() - 1);
            if (mode.sync()) {
                syncAll(found.used().subList(0, found.used().size() - 1));
            }
            appender.continueAt(segment, last.offset());
            appender.put(segment.read(last.offset(), Frame.HEADER_BYTES + last.length()));
            appender.finish();
            head = segment;
            end = last.end();
        }
    }

    /** Durable when it returns. */
    synchronized End append(List<Operation> operations) throws IOException {
        if (closed || failure != null) {
            throw new IOException(closed ? "the store is closed" : failure);
        }
        // An interrupt would close the channel.
        boolean interrupted = Thread.interrupted();
        try {
            write(operations);
            return end();
        } catch (IOException | RuntimeException | Error e) {
            fail("a write to the log's segments failed: " + e);
            throw new IOException(failure, e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Continues in the next segment, with an empty write, because a segment counts only once it has a frame. */
    synchronized End beginSegment() throws IOException {
        closesHead = true;
        return append(List.of());
    }

    /** Appends the copies whose records were neither replaced nor deleted since they were read. */
    synchronized void appendCopies(List<Copy> copies) throws IOException {
        List<Operation> current = copies.stream()
                .filter(copy ->
                        copy.place().equals(records.index.get(copy.operation().key())))
                .map(Copy::operation)
                .toList();
        if (!current.isEmpty()) {
            append(current);
        }
    }

    private void write(List<Operation> operations) throws IOException {
        long length = 0;
        for (Operation operation : operations) {
            length += operation.size();
        }
        if (length > Frame.MOST_LENGTH) {
            throw new IOException("it has " + length + " bytes, and at most " + Frame.MOST_LENGTH + " are possible");
        }
        Segment segment = segmentFor(Frame.size((int) length));
        List<Bytes> headers = new ArrayList<>(operations.size());
        for (Operation operation : operations) {
            headers.add(operation.header(segment.mark));
        }
        Frame frame = new Frame(nextWrite, end, (int) length, Frame.digest(headers));
        appender.put(frame.header(segment.mark));
        for (int i = 0; i < operations.size(); i++) {
            appender.put(headers.get(i));
            appender.put(operations.get(i).value());
        }
        appender.finish();
        records.index.apply(segment.number, frame, operations);
        end = frame.end();
        nextWrite++;
    }

    private Segment segmentFor(int frameBytes) throws IOException {
        if (head != null && !closesHead && (long) end + frameBytes <= segmentBytes) {
            return head;
        }
        Segment next = folder.take();
        next.firstWrite = nextWrite;
        appender.continueAt(next, 0);
        records.add(next);
        head = next;
        closesHead = false;
        end = 0;
        return next;
    }

    /** Segment 0 stands for a log without frames. */
    synchronized End end() {
        return new End(head == null ? 0 : head.number, end, nextWrite - 1);
    }

    /** The end of the log, after all of it was synced: also if writes are not. */
    End synced() throws IOException {
        End reached = end();
        if (!mode.sync()) {
            syncAll(records.segments().stream()
                    .filter(segment -> segment.number >= syncedBefore)
                    .toList());
        }
        syncedBefore = reached.segment();
        return reached;
    }

    private void syncAll(List<Segment> segments) throws IOException {
        for (Segment segment : segments) {
            try (SegmentOutput file = mode.opener().open(segment.path)) {
                file.sync();
            } catch (IOException e) {
                fail("a sync of the log's segments failed: " + e);
                throw e;
            }
        }
    }

    /** Refuses all later writes. */
    synchronized void fail(String reason) {
        if (failure == null) {
            failure = reason;
        }
    }

    Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    boolean healthy() {
        return failure == null;
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        appender.close();
    }
}
