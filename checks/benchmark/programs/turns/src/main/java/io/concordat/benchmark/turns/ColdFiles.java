package io.concordat.benchmark.turns;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Pattern;

/** Marks the files whose reads {@code read-delay.c} delays. Files that are created later count as cached. */
final class ColdFiles {
    /** The tables of Concordat's stores, and the tablespace of PostgreSQL's accounts. */
    private static final Pattern COLD = Pattern.compile(".*/stores/.*\\.sst|.*/pg_tblspc/.*");

    private static final int STICKY_BIT = 1 << 9;

    private ColdFiles() {}

    static void mark(Path directory) throws IOException {
        // Files.walk would fail if a running system deletes a file.
        for (File file : Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0])) {
            Path path = file.toPath();
            if (file.isDirectory()) {
                mark(path);
            } else if (COLD.matcher(Plan.path("data").relativize(path).toString())
                    .matches()) {
                try {
                    Files.setAttribute(path, "unix:mode", (int) Files.getAttribute(path, "unix:mode") | STICKY_BIT);
                } catch (NoSuchFileException e) {
                    // A compaction has replaced it.
                }
            }
        }
    }
}
