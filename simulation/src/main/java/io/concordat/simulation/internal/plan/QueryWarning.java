package io.concordat.simulation.internal.plan;

import java.util.concurrent.atomic.AtomicBoolean;

/** Prints the first query of a user's machine that threw, once for all seeds. Thread-safe. */
public final class QueryWarning {
    private final AtomicBoolean printed = new AtomicBoolean();

    /** It bypasses the log, which a simulation mutes and a test may not have configured. */
    public void print(long seed, String failure) {
        if (!printed.getAndSet(true)) {
            System.err.println("WARNING: seed " + seed + " passed, but " + failure
                    + ". Queries that throw are not checked, and only this one is shown.");
        }
    }
}
