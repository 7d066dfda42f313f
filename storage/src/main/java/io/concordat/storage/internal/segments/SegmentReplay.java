package io.concordat.storage.internal.segments;

import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log at a start: checks every frame, builds the index, and finds the end. Changes no file.
 *
 * <p>The frame with the next number is either directly behind the last one, or at the beginning of the next segment.
 * Where it is in neither place, the log ends. A frame is synced before the next one is written, so a crash tears at
 * most one. If a later header exists, or the manifest names a later write, the frame was once whole: that is damage,
 * and cutting the log there would drop acknowledged writes.
 */
final class SegmentReplay {
    private static final int WINDOW_BYTES = 256 << 10;

    final RecordIndex index = new RecordIndex();

    private final Path folder;
    private final SegmentManifest manifest;
    private final List<Segment> segments;

    /** The position in {@link #segments} of the one that holds {@link #last}, or 0. */
    private int head;

    private @Nullable Frame last;

    /** Why the frame after the last one cannot be read, if there is a trace of it. */
    private @Nullable SegmentDamage torn;

    private @Nullable Segment windowOf;
    private int windowAt;
    private Bytes window = Bytes.EMPTY;

    private SegmentReplay(Path folder, SegmentManifest manifest, List<Segment> segments) {
        this.folder = folder;
        this.manifest = manifest;
        this.segments = segments;
    }

    /**
     * @throws io.concordat.engine.internal.log.disk.StorageException STORAGE_FAILED, caused by a {@link SegmentDamage}
     */
    static SegmentReplay of(Path folder, SegmentManifest manifest) throws IOException {
        SegmentReplay replay = new SegmentReplay(folder, manifest, SegmentFolder.list(folder, manifest));
        try {
            replay.readFrames();
            replay.mustBeTheEnd();
            return replay;
        } finally {
            for (Segment segment : replay.segments) {
                segment.close();
            }
        }
    }

    /** The segments that hold frames. */
    List<Segment> used() {
        return segments.subList(0, last == null ? 0 : head + 1);
    }

    List<Segment> spares() {
        return segments.subList(used().size(), segments.size());
    }

    @Nullable
    Frame last() {
        return last;
    }

    @Nullable
    SegmentDamage torn() {
        return torn;
    }

    long nextWrite() {
        return last == null ? manifest.firstWrite() : last.number() + 1;
    }

    private int end() {
        return last == null ? 0 : last.end();
    }

    private void readFrames() throws IOException {
        boolean more = !segments.isEmpty();
        while (more) {
            more = readFrame(head, end()) || (last != null && head + 1 < segments.size() && readFrame(head + 1, 0));
        }
    }

    /** Applies the next frame if all of it is at this place. */
    private boolean readFrame(int position, int offset) throws IOException {
        Segment segment = segments.get(position);
        Frame frame = header(segment, offset);
        if (frame == null || frame.number() != nextWrite()) {
            return false;
        }
        int begin = offset + Frame.HEADER_BYTES;
        Bytes body = read(segment, begin, frame.length());
        List<Operation> operations = new ArrayList<>();
        List<Bytes> headers = new ArrayList<>();
        int at = 0;
        while (at < frame.length()) {
            Bytes rest = body.slice(at, body.length() - at);
            Operation operation = Operation.read(rest, segment.mark);
            if (operation == null) {
                torn = new SegmentDamage(segment.path, begin + at, Operation.name(rest), "checksum mismatch");
                return false;
            }
            operations.add(operation);
            headers.add(rest.slice(0, Operation.HEADER_BYTES));
            at += operation.size();
        }
        if (Frame.digest(headers) != frame.digest()) {
            torn = new SegmentDamage(
                    segment.path, offset, "write " + frame.number(), "it holds records of another write");
            return false;
        }
        index.apply(segment.number, frame, operations);
        if (offset == 0) {
            segment.firstWrite = frame.number();
        }
        head = position;
        last = frame;
        torn = null;
        return true;
    }

    private void mustBeTheEnd() throws IOException {
        for (int position = head; position < segments.size(); position++) {
            Segment segment = segments.get(position);
            Frame later = laterHeader(segment, position == head ? end() : 0);
            if (later != null) {
                // The missing frame is in the segment of the later one, unless that is the first of its segment.
                boolean inHead = position == head || later.offset() == 0;
                throw damage(inHead ? segments.get(head).path : segment.path, inHead ? end() : 0, later.number());
            }
        }
        if (nextWrite() <= manifest.settledWrite()) {
            throw damage(segments.isEmpty() ? folder : segments.get(head).path, end(), manifest.settledWrite());
        }
    }

    private IOException damage(Path file, int offset, long known) {
        SegmentDamage found = torn != null
                ? torn
                : new SegmentDamage(file, offset, "the header of write " + nextWrite(), "it is damaged or missing");
        String what = found.getMessage() + ". No crash has torn it, because the log reached write " + known;
        return new SegmentDamage(found.file(), found.offset(), found.record(), what).refusal();
    }

    /** Searches the rest of a segment, because the lengths in a damaged part cannot be trusted. */
    private @Nullable Frame laterHeader(Segment segment, int from) throws IOException {
        int begin = from;
        Bytes part = segment.read(begin, WINDOW_BYTES);
        while (!part.isEmpty()) {
            for (int at = 0; at + Long.BYTES <= part.length(); at += Frame.ALIGNMENT) {
                Frame frame = part.u64(at) == segment.mark ? header(segment, begin + at) : null;
                if (frame != null && frame.number() > nextWrite()) {
                    return frame;
                }
            }
            begin += part.length();
            part = segment.read(begin, WINDOW_BYTES);
        }
        return null;
    }

    private @Nullable Frame header(Segment segment, int offset) throws IOException {
        return Frame.read(read(segment, offset, Frame.HEADER_BYTES), segment.mark, offset);
    }

    /** Reads ahead, because most frames are small. */
    private Bytes read(Segment segment, int offset, int most) throws IOException {
        if (!segment.equals(windowOf)
                || offset < windowAt
                || (long) offset + most > (long) windowAt + window.length()) {
            window = segment.read(offset, Math.max(most, WINDOW_BYTES));
            windowOf = segment;
            windowAt = offset;
        }
        int at = offset - windowAt;
        return window.slice(at, Math.min(most, window.length() - at));
    }
}
