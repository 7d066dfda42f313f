package io.concordat.node.internal.meters;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file system of a node's data, in bytes. {@code total} is 0 if it cannot be read. */
public record DiskSpace(long free, long total, long reserve) {
    public static DiskSpace of(Path data, long reserve) {
        try {
            FileStore store = Files.getFileStore(data);
            return new DiskSpace(store.getUsableSpace(), store.getTotalSpace(), reserve);
        } catch (IOException e) {
            return new DiskSpace(0, 0, reserve);
        }
    }

    public boolean known() {
        return total > 0;
    }

    /** Early enough to free space before snapshots stop, and then commands. */
    public boolean low() {
        return known() && free / 2 < reserve;
    }
}
