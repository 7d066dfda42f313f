package io.concordat.jepsen.cluster;

import java.util.ArrayList;
import java.util.List;

/**
 * Keeps a process from outliving this JVM. A shell beside it reads a pipe that only this JVM holds open, and kills it
 * when the pipe ends. Unlike a shutdown hook, that works after SIGKILL too, and for a node that is paused or has not
 * locked its directory yet.
 */
final class Lifeline {
    /** The command keeps the shell's pid. When it ends, the JVM closes the pipe, so the reader ends too. */
    private static final String SCRIPT =
            """
            exec 3<&0 < /dev/null
            (trap '' HUP INT QUIT TERM TSTP; read -r _line <&3; kill -KILL $$) > /dev/null 2>&1 &
            exec "$@" 3<&-
            """;

    private Lifeline() {}

    static void attach(ProcessBuilder process) {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT, "sh"));
        command.addAll(process.command());
        process.command(command).redirectInput(ProcessBuilder.Redirect.PIPE);
    }
}
