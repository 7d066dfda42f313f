package io.concordat.simulation.internal.plan;

import java.util.HashSet;
import java.util.Set;

/**
 * Prints the mistakes of a user's machine that fail no seed, once for all seeds. It bypasses the log, which a
 * simulation mutes and a test may not have configured. Thread-safe.
 */
public final class MachineWarnings {
    private static final int MAX_MISTAKES = 20;

    private final Set<String> printed = new HashSet<>();
    private boolean printedQuery;

    public synchronized void failedQuery(long seed, String failure) {
        if (!printedQuery) {
            printedQuery = true;
            System.err.println("WARNING: seed " + seed + " passed, but " + failure
                    + ". Only this query is shown. To fail such seeds, add failIfQueryThrows(true).");
        }
    }

    /** A real node would log it. */
    public synchronized void mistake(long seed, String text) {
        if (printed.size() < MAX_MISTAKES && printed.add(text)) {
            System.err.println("WARNING: seed " + seed + ": " + text);
        }
    }
}
