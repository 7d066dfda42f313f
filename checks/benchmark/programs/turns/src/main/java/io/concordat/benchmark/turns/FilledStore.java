package io.concordat.benchmark.turns;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/** The directory of a member with all accounts. Filling it takes minutes, so it serves all systems. Thread-safe. */
final class FilledStore {
    interface Filler {
        void fill(Path directory) throws IOException, InterruptedException;
    }

    private static boolean filled;

    private FilledStore() {}

    static synchronized void copyTo(Path home, Filler filler) throws IOException, InterruptedException {
        Path original =
                Files.createDirectories(Plan.path("data").resolve("filled")).resolve("node-0");
        if (!filled) {
            System.err.println("benchmark: creating the accounts");
            filler.fill(original);
            filled = true;
        }
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.toList()) {
                Path copy = home.resolve(original.relativize(file));
                // RocksDB never changes a table.
                if (file.toString().endsWith(".sst")) {
                    Files.createLink(copy, file);
                } else {
                    Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
    }
}
