package io.concordat.storage.internal.store;

import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/** Copies the files of a database. Tables never change, so they are shared where the file system has hard links. */
final class TableLinks {
    private static final Logger LOG = Logs.of(TableLinks.class);
    private static final AtomicBoolean WARNED = new AtomicBoolean();

    private TableLinks() {}

    static boolean isTable(Path file) {
        return file.toString().endsWith(".sst");
    }

    /** As {@link #linkOrCopy}, but prefers a symbolic link, which also reaches another volume or a read-only one. */
    static void borrow(Path file, Path directory) throws IOException {
        Path copy = directory.resolve(file.getFileName().toString());
        if (!isTable(file)) {
            // Without the mode, because the original may be read-only.
            Files.write(copy, Files.readAllBytes(file));
            return;
        }
        try {
            Files.createSymbolicLink(copy, file);
        } catch (IOException | UnsupportedOperationException noLink) {
            linkOrCopy(file, directory);
        }
    }

    /** The content of a table is durable afterwards. */
    static void linkOrCopy(Path file, Path directory) throws IOException {
        Path copy = directory.resolve(file.getFileName().toString());
        if (!isTable(file)) {
            Files.copy(file, copy);
            return;
        }
        try {
            Files.createLink(copy, file);
        } catch (IOException | UnsupportedOperationException noLink) {
            // File systems refuse links with various errors. Any other cause fails the copy too.
            Files.copy(file, copy);
            DurableFiles.sync(copy);
            if (!WARNED.getAndSet(true)) {
                LOG.warn(
                        "A durable store cannot make hard links ({}). So each snapshot and each start copies the whole"
                                + " store, while commands wait. Move a large store to a file system with hard links.",
                        noLink.toString());
            }
        }
    }
}
