package io.concordat.cli.internal;

import io.concordat.files.ConfigRefused;
import io.concordat.files.NodeFile;
import io.concordat.node.NodeProcesses.NodeMemory;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/** Prints the JVM options for {@code concordat node}, so that the launcher needs no reader of TOML. */
public final class NodeOptions {
    private NodeOptions() {}

    /** Takes the arguments of the command. */
    public static void main(String[] args) {
        System.out.println(String.join(" ", of(Arguments.ofThisProcess(args))));
    }

    static List<String> of(String... args) {
        try {
            for (int i = 1; i < args.length; i++) {
                Path home = Arguments.path(args[i]);
                if (!args[i - 1].equals("--classpath") && Files.exists(home.resolve(NodeFile.NAME))) {
                    return NodeMemory.options(NodeFile.read(home).heapBytes());
                }
            }
            return List.of();
        } catch (ConfigRefused | InvalidPathException e) {
            // The command reads the file again, and reports the error in the form that the user chose.
            return List.of();
        }
    }
}
