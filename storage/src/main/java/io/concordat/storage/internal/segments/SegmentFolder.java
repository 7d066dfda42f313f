package io.concordat.storage.internal.segments;

import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The names of the segments, and the spare segments in which the log will continue. The numbers have no gap at any
 * moment, so a gap always means that a file was lost. A name is synced before its file is used. Thread-safe.
 */
final class SegmentFolder {
    /** Ends the names of files that a start deletes. */
    static final String PARTIAL = ".part";

    private final Path path;
    private final Deque<Segment> spares;
    private int nextNumber;
    private @Nullable IOException failure;

    /** @param nextNumber follows that of the last segment, spare or not */
    SegmentFolder(Path path, List<Segment> spares, int nextNumber) {
        this.path = path;
        this.spares = new ArrayDeque<>(spares);
        this.nextNumber = nextNumber;
    }

    /** The segments from the first of the manifest on, in order. */
    static List<Segment> list(Path path, SegmentManifest manifest) throws IOException {
        List<Segment> segments = new ArrayList<>();
        for (Path file : Volume.list(path)) {
            Segment segment = Segment.of(file);
            if (segment != null && segment.number >= manifest.firstSegment()) {
                int expected = manifest.firstSegment() + segments.size();
                if (segment.number != expected) {
                    String what = segment.number > expected ? " is missing" : " should follow, but this file does";
                    throw new SegmentDamage(file, 0, "the order of the segments", "segment " + expected + what)
                            .refusal();
                }
                segments.add(segment);
            }
        }
        return segments;
    }

    /** Deletes what an interrupted cleaning has left. */
    static void tidy(Path path, SegmentManifest manifest) throws IOException {
        // A killed process may have renamed the manifest or a segment without syncing the name.
        DurableFiles.sync(path);
        for (Path file : Volume.list(path)) {
            Segment segment = Segment.of(file);
            if (segment == null ? file.toString().endsWith(PARTIAL) : segment.number < manifest.firstSegment()) {
                PortableFiles.delete(file);
            }
        }
    }

    Path path() {
        return path;
    }

    /** The segment in which the log continues. Without a spare it is an empty file, which grows with each write. */
    synchronized Segment take() throws IOException {
        if (spares.isEmpty()) {
            Segment empty = Segment.named(path, nextNumber);
            change(() -> Files.createFile(empty.path));
            nextNumber++;
            return empty;
        }
        return spares.removeFirst();
    }

    /** Makes a spare of {@code file}, whose content is not needed. */
    synchronized void addSpare(Path file) throws IOException {
        Segment spare = Segment.named(path, nextNumber);
        change(() -> PortableFiles.rename(file, spare.path));
        nextNumber++;
        spares.addLast(spare);
    }

    synchronized int spares() {
        return spares.size();
    }

    synchronized void keepSpares(int most) throws IOException {
        while (spares.size() > most) {
            Segment last = spares.removeLast();
            last.close();
            change(() -> PortableFiles.delete(last.path));
            nextNumber--;
        }
    }

    private interface NameChange {
        void run() throws IOException;
    }

    /** After a failure it is unknown which names are on the disk, and another change could leave a number twice. */
    private void change(NameChange change) throws IOException {
        if (failure == null) {
            try {
                change.run();
                DurableFiles.sync(path);
                return;
            } catch (IOException e) {
                failure = e;
            }
        }
        throw StorageException.failed("a change of the files in " + path + " has failed: " + failure, failure);
    }
}
