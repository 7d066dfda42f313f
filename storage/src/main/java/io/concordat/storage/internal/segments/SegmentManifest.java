package io.concordat.storage.internal.segments;

import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The small file that says where the log begins, and how far it must reach. It is replaced atomically, and never by an
 * ordinary write.
 *
 * @param segmentBytes the size of a new segment
 * @param firstSegment segments before it hold nothing that is needed
 * @param firstWrite the number of the first frame in that segment
 * @param settledWrite the frames up to this number were synced, so none of them can be a torn end
 */
record SegmentManifest(int segmentBytes, int firstSegment, long firstWrite, long settledWrite) {
    static final String NAME = "MANIFEST";

    private static final String TITLE = "concordat-segments 1\n";
    private static final Pattern TEXT = Pattern.compile(TITLE
            + "segment-bytes (\\d{1,9})\nfirst-segment (\\d{1,10})\nfirst-write (\\d{1,18})\n"
            + "settled-write (\\d{1,18})\n");

    /** Synced when it returns. */
    void write(Path folder) throws IOException {
        DurableFiles.write(
                folder.resolve(NAME),
                TITLE + "segment-bytes " + segmentBytes + "\nfirst-segment " + firstSegment + "\nfirst-write "
                        + firstWrite + "\nsettled-write " + settledWrite + "\n");
    }

    static SegmentManifest read(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        boolean exists = Files.exists(file);
        String text = exists ? DurableFiles.read(file) : null;
        if (text == null) {
            String what = exists ? "checksum mismatch" : "the file is missing";
            throw new SegmentDamage(file, 0, "the manifest of the segments", what).refusal();
        }
        Matcher fields = TEXT.matcher(text);
        if (!fields.matches()) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    file + " has a format that this build does not read: continue with the build that wrote it");
        }
        return new SegmentManifest(
                Integer.parseInt(fields.group(1)),
                Integer.parseInt(fields.group(2)),
                Long.parseLong(fields.group(3)),
                Long.parseLong(fields.group(4)));
    }
}
