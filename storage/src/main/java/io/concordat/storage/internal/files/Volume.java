package io.concordat.storage.internal.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Lists directories without what file systems, file browsers and container platforms put there. */
public final class Volume {
    private static final Set<String> FOREIGN =
            Set.of("lost+found", "System Volume Information", "$RECYCLE.BIN", "Thumbs.db", "desktop.ini", "@eaDir");

    private Volume() {}

    /** No file with data has such a name. */
    public static boolean isForeign(String name) {
        return name.startsWith(".") || FOREIGN.contains(name);
    }

    /** The entries of {@code directory}, in order; none for a freshly formatted volume. */
    public static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> !isForeign(String.valueOf(entry.getFileName())))
                    .sorted()
                    .toList();
        }
    }

    /** Returns {@code top} and everything below it. Does not follow links. */
    public static List<Path> walk(Path top) throws IOException {
        List<Path> all = new ArrayList<>(List.of(top));
        if (Files.isDirectory(top, LinkOption.NOFOLLOW_LINKS)) {
            for (Path entry : list(top)) {
                all.addAll(walk(entry));
            }
        }
        return all;
    }

    /** Whether {@code path} is a directory that holds at most other such directories, for example mount points. */
    public static boolean holdsNoFile(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return false;
        }
        for (Path entry : list(path)) {
            if (!holdsNoFile(entry)) {
                return false;
            }
        }
        return true;
    }

    /** Deletes the entries of {@code directory}, if it exists. It stays, because it may be a mount point or a link. */
    public static void clear(Path directory) throws IOException {
        if (Files.exists(directory)) {
            for (Path entry : list(directory)) {
                if (!holdsNoFile(entry)) {
                    DurableFiles.deleteTree(entry);
                } else if (!Files.isSymbolicLink(entry)) {
                    clear(entry);
                    // Fails for a mount point, which may stay.
                    boolean unused = entry.toFile().delete();
                }
            }
        }
    }

    /** The name of {@code file} below {@code directory}: with slashes, and read as UTF-8 under every locale. */
    public static String name(Path directory, Path file) {
        return directory.toUri().relativize(file.toUri()).getPath();
    }
}
