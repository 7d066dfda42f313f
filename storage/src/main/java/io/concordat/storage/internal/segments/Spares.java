package io.concordat.storage.internal.segments;

import io.concordat.platform.internal.PortableFiles;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;

/**
 * Keeps segments ready whose blocks are already written. A write to them changes no metadata, so its sync needs no
 * commit of the file system's journal. Spares are only an optimization: they never take space from the disk's reserve.
 * Used by one thread at a time.
 */
final class Spares {
    private static final Logger LOG = Logs.of(Spares.class);

    /** Twice what a group with the default settings drops at a snapshot. */
    static final int MOST = 8;

    /** Small, because a write of the log may have to wait behind one such write. */
    private static final int FILL_BYTES = 256 << 10;

    private final SegmentFolder folder;
    private final WriteMode mode;
    private final int segmentBytes;
    private final long reserve;
    private final Space space;
    private final ByteBuffer zeros;

    /** The file system of the segments. */
    interface Space {
        long freeBytes() throws IOException;
    }

    Spares(SegmentFolder folder, WriteMode mode, int segmentBytes, long reserve, Space space) {
        this.folder = folder;
        this.mode = mode;
        this.segmentBytes = segmentBytes;
        this.reserve = reserve;
        this.space = space;
        this.zeros = mode.buffer(FILL_BYTES);
    }

    /** Fills a new segment with zeros, unless there is a spare or no room for one. */
    void prepare() throws IOException {
        if (folder.spares() > 0 || !hasRoomFor(segmentBytes)) {
            return;
        }
        Path partial = folder.path().resolve("spare" + SegmentFolder.PARTIAL);
        try {
            if (fill(partial)) {
                folder.addSpare(partial);
            }
        } finally {
            PortableFiles.deleteIfExists(partial);
        }
    }

    /** This can fail although the file system shows free space, for example because of a quota. */
    private boolean fill(Path partial) {
        try {
            Files.write(partial, new byte[0]);
            try (SegmentOutput file = mode.opener().open(partial)) {
                for (int at = 0; at < segmentBytes; at += FILL_BYTES) {
                    file.write(zeros.clear().limit(Math.min(FILL_BYTES, segmentBytes - at)), at);
                }
                if (mode.sync()) {
                    file.sync();
                }
            }
            return true;
        } catch (IOException e) {
            LOG.warn("no spare segment can be prepared, so the log may continue in a growing file: {}", e.toString());
            return false;
        }
    }

    void reuseOrDelete(Path freed) throws IOException {
        if (folder.spares() < MOST && Files.size(freed) <= segmentBytes && hasRoomFor(0)) {
            folder.addSpare(freed);
        } else {
            PortableFiles.delete(freed);
        }
    }

    /** Returns whether there are more than {@code wanted}. */
    boolean exceed(int wanted) {
        return folder.spares() > wanted;
    }

    void keep(int wanted) throws IOException {
        folder.keepSpares(wanted);
    }

    /** A copy frees space, so it may use the reserve. It must not fill the disk: a failed write stops the node. */
    boolean hasRoomToCopy(long bytes) throws IOException {
        return bytes == 0 || space.freeBytes() >= bytes + segmentBytes / 2;
    }

    /** A node that was short of space takes writes again a quarter above its reserve. */
    private boolean hasRoomFor(long bytes) throws IOException {
        return space.freeBytes() - bytes >= reserve + reserve / 4 + segmentBytes;
    }
}
