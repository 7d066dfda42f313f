package io.concordat.benchmark.turns;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The processes of one system. They are killed when this process ends, since their data is not needed. Thread-safe. */
final class Children {
    private static volatile boolean runIsEnding;

    private final List<Process> started = new ArrayList<>();
    private boolean ended;

    Children() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::atExit));
    }

    /** From then on, a process that has ended says nothing about its system. */
    static boolean runIsEnding() {
        return runIsEnding;
    }

    private void atExit() {
        runIsEnding = true;
        kill();
    }

    synchronized Process start(ProcessBuilder builder) throws IOException {
        if (ended) {
            throw new IOException("the run has ended");
        }
        Process process = builder.start();
        started.add(process);
        return process;
    }

    synchronized void kill() {
        ended = true;
        started.forEach(Process::destroyForcibly);
        started.forEach(process -> process.onExit().join());
    }
}
