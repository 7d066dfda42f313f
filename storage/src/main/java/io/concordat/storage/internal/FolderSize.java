package io.concordat.storage.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Measures a folder that is in use. */
public final class FolderSize {
    private FolderSize() {}

    /** The bytes of the files directly in it. One that is deleted meanwhile counts as empty. */
    public static long of(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }
}
