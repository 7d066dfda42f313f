package io.concordat.storage.internal.history;

import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The folder of a history, with its clock and its volume, which tests replace. */
class HistorySite {
    final Path folder;
    final Bytes cluster;
    private @Nullable FileStore volume;

    HistorySite(Path folder, Bytes cluster) {
        this.folder = folder;
        this.cluster = cluster;
    }

    long nowMillis() {
        return System.currentTimeMillis();
    }

    long usable() throws IOException {
        return volume().getUsableSpace();
    }

    long capacity() throws IOException {
        return volume().getTotalSpace();
    }

    /** It is found once, because that reads the table of all mounts. */
    private FileStore volume() throws IOException {
        if (volume == null) {
            volume = Files.getFileStore(folder);
        }
        return volume;
    }
}
