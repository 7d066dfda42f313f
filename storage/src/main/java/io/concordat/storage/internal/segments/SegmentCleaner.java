package io.concordat.storage.internal.segments;

import io.concordat.platform.internal.PortableFiles;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.segments.SegmentLog.Copy;
import io.concordat.storage.internal.segments.SegmentLog.End;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Frees old segments, oldest first, so that a deletion is never dropped before the record that it deletes. The records
 * that are still needed are appended again, then the manifest names the new beginning, and only then is the file reused
 * or deleted. Used by one thread at a time.
 */
final class SegmentCleaner {
    /** A segment is freed at once if at most one in so many of its bytes is needed. */
    private static final int SPARSE = 8;

    /** So many segments share the syncs of one new manifest. */
    private static final int SEGMENTS_PER_STEP = 4;

    /** A write may have to wait for a copy of this size. */
    private static final int COPY_BYTES = 256 << 10;

    private final SegmentRecords records;
    private final SegmentLog log;
    private final Spares spares;
    private final Path folder;
    private SegmentManifest manifest;

    SegmentCleaner(SegmentRecords records, SegmentLog log, Spares spares, Path folder, SegmentManifest manifest) {
        this.records = records;
        this.log = log;
        this.spares = spares;
        this.folder = folder;
        this.manifest = manifest;
    }

    /**
     * Frees a few segments if that is worth it, and returns whether it did.
     *
     * @param before only segments with a lower number, so that a series of steps ends
     * @throws IOException also if it is worth it, but the disk has no room for the copies
     */
    boolean freeSome(int before) throws IOException {
        List<Segment> segments = records.segments();
        List<Segment> old = worthFreeing(
                segments.stream().filter(segment -> segment.number < before).toList());
        if (old.isEmpty()) {
            return false;
        }
        giveUp(old, segments.get(old.size()));
        for (Segment segment : old) {
            spares.reuseOrDelete(segment.path);
        }
        return true;
    }

    /** Frees and deletes the oldest segment, if its number is below {@code before}. Returns whether it did. */
    boolean eraseOldest(int before) throws IOException {
        List<Segment> segments = records.segments();
        Segment oldest = segments.get(0);
        if (oldest.number >= before) {
            return false;
        }
        if (!spares.hasRoomToCopy(Files.size(oldest.path))) {
            throw new IOException("there is no room to copy " + oldest.path);
        }
        giveUp(List.of(oldest), segments.get(1));
        PortableFiles.delete(oldest.path);
        DurableFiles.sync(folder);
        return true;
    }

    private void giveUp(List<Segment> old, Segment first) throws IOException {
        copyRecordsOf(old);
        requireNoRecordBefore(first);
        settle(first.number, first.firstWrite);
        records.release(old);
    }

    /** Freeing cannot be undone, and a record that was left behind may be a vote or an acknowledged entry. */
    private void requireNoRecordBefore(Segment first) throws IOException {
        records.index.visit(Key.FIRST, Key.END, (key, place) -> {
            if (place.segment() < first.number) {
                throw new IOException("segment " + place.segment() + " is kept, because it still has the only copy of "
                        + key + ". Report this defect");
            }
            return true;
        });
    }

    /** Records in the manifest how far the log reaches. From then on, no start takes these writes for a torn end. */
    void settle() throws IOException {
        settle(manifest.firstSegment(), manifest.firstWrite());
    }

    private void settle(int firstSegment, long firstWrite) throws IOException {
        End end = log.synced();
        SegmentManifest next = new SegmentManifest(manifest.segmentBytes(), firstSegment, firstWrite, end.write());
        if (!next.equals(manifest)) {
            next.write(folder);
            manifest = next;
        }
    }

    /**
     * The groups of a node share the segments, so the records of an idle group can be in front of much garbage. They
     * are copied only when there is more garbage than needed data, which bounds the copying by the writing.
     */
    private List<Segment> worthFreeing(List<Segment> closed) throws IOException {
        if (closed.isEmpty()) {
            return closed;
        }
        Map<Integer, long[]> needed = new HashMap<>();
        records.index.visit(Key.FIRST, Key.END, (key, place) -> {
            needed.computeIfAbsent(place.segment(), same -> new long[1])[0] += place.length();
            return true;
        });
        long allNeeded = needed.values().stream().mapToLong(bytes -> bytes[0]).sum();
        long garbage = 0;
        for (Segment segment : closed) {
            garbage += Files.size(segment.path) - needed.getOrDefault(segment.number, new long[1])[0];
        }
        List<Segment> chosen = new ArrayList<>();
        long copied = 0;
        for (Segment segment : closed.subList(0, Math.min(closed.size(), SEGMENTS_PER_STEP))) {
            long size = Files.size(segment.path);
            long bytes = needed.getOrDefault(segment.number, new long[1])[0];
            boolean worth = bytes <= size / SPARSE || garbage > allNeeded;
            copied += bytes;
            if (!worth) {
                break;
            }
            if (!spares.hasRoomToCopy(copied)) {
                if (chosen.isEmpty()) {
                    throw new IOException("there is no room to copy " + bytes + " bytes out of " + segment.path);
                }
                break;
            }
            chosen.add(segment);
            garbage -= size - bytes;
        }
        return chosen;
    }

    private void copyRecordsOf(List<Segment> old) throws IOException {
        List<Copy> copies = new ArrayList<>();
        long[] bytes = {0};
        records.index.visit(Key.FIRST, Key.END, (key, place) -> {
            int position = place.segment() - old.get(0).number;
            if (position < old.size()) {
                copies.add(new Copy(
                        new Operation(Operation.PUT, key, old.get(position).value(key, place)), place));
                bytes[0] += place.length();
            }
            if (bytes[0] >= COPY_BYTES) {
                log.appendCopies(copies);
                copies.clear();
                bytes[0] = 0;
            }
            return true;
        });
        log.appendCopies(copies);
    }
}
