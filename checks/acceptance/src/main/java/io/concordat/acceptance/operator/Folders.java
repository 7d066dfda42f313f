package io.concordat.acceptance.operator;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The operator's work on files, with the system's own tools. */
final class Folders {
    private Folders() {}

    static void delete(Path folder) throws IOException, InterruptedException {
        run(List.of("rm", "-r", folder.toString()));
    }

    static void copy(Path from, Path to) throws IOException, InterruptedException {
        run(List.of("cp", "-a", from.toString(), to.toString()));
    }

    private static void run(List<String> command) throws IOException, InterruptedException {
        if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
            throw new IOException(command + " has failed");
        }
    }
}
