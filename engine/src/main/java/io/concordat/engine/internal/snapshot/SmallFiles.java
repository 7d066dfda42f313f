package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import java.io.IOException;

/** Writes the small files beside the snapshots. */
public final class SmallFiles {
    private SmallFiles() {}

    /** Durable when it returns. A crash leaves the old content or the new one. */
    public static void replace(SnapshotFolder folder, String file, Bytes content) throws IOException {
        String next = file + ".next";
        folder.writeFromReserve(next, content);
        folder.sync(next);
        folder.rename(next, file);
        folder.syncNames();
    }
}
