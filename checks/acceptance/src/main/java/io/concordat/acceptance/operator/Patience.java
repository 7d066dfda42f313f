package io.concordat.acceptance.operator;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** One generous limit for every wait. A run checks that things happen, not how fast. */
final class Patience {
    static final Duration LIMIT = Duration.ofSeconds(75);

    private final long began = System.nanoTime();

    boolean isOver() {
        return System.nanoTime() - began > LIMIT.toNanos();
    }

    static void await(String what, Callable<Boolean> done) throws Exception {
        Patience patience = new Patience();
        while (!done.call()) {
            if (patience.isOver()) {
                throw new TimeoutException("waited in vain for " + what);
            }
            Thread.sleep(20);
        }
    }
}
