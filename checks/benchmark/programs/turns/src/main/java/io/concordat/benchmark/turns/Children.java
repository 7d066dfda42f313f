package io.concordat.benchmark.turns;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The processes of one system. They are killed when this process ends, since their data is not needed. Thread-safe. */
final class Children {
    private static volatile boolean runIsEnding;

    private final List<Process> started = new ArrayList<>();
    private final List<Process> quitting = new ArrayList<>();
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

    /** For a server that needs SIGQUIT to end its own children and to release its shared memory. */
    synchronized void quitBeforeKilling(Process server) {
        quitting.add(server);
    }

    private static void quit(Process server) {
        try {
            new ProcessBuilder("sh", "-c", "kill -QUIT " + server.pid()).start();
            server.onExit().completeOnTimeout(server, 10, TimeUnit.SECONDS).join();
        } catch (IOException e) {
            System.err.println("benchmark: process " + server.pid() + " may leave shared memory behind: " + e);
        }
    }

    synchronized void kill() {
        ended = true;
        quitting.stream().filter(Process::isAlive).forEach(Children::quit);
        started.forEach(Process::destroyForcibly);
        started.forEach(process -> process.onExit().join());
    }
}
