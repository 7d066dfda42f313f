package io.concordat.jepsen.run;

import java.util.concurrent.TimeUnit;

/** Tells a slow test from a stuck one. It bypasses the log, which most tests limit to warnings. */
final class PrintedProgress implements TestRun.Listener {
    private final String run;
    private final long began = System.nanoTime();

    PrintedProgress(String run) {
        this.run = run;
    }

    @Override
    public void phase(String description) {
        System.err.println(
                run + ", " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began) + " s: " + description);
    }

    @Override
    public void fault(String description) {
        phase("fault " + description);
    }
}
