package io.concordat.node.internal.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Lets the JVM of a node put its heap and its compiled code into huge pages. A node runs much code for a short time
 * after each wake-up, so it misses the cache of page translations often, and in a virtual machine each miss is costly.
 */
public final class HugePages {
    private static final Path MODE = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    private HugePages() {}

    /** Empty unless the kernel offers such pages: a JVM that is asked for them in vain warns, or does not start. */
    public static List<String> options() {
        try {
            return optionsFor(Files.readString(MODE));
        } catch (IOException notLinux) {
            return List.of();
        }
    }

    /** The kernel lists all modes, with the chosen one in brackets. */
    static List<String> optionsFor(String modes) {
        return modes.contains("[madvise]") || modes.contains("[always]")
                ? List.of("-XX:+UseTransparentHugePages")
                : List.of();
    }
}
