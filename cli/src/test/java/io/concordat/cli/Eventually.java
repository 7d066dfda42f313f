package io.concordat.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a change that only a command can see. Each command opens connections, so it is not repeated at once. */
public final class Eventually {
    private Eventually() {}

    public static void eventually(String what, BooleanSupplier holds) {
        long start = System.nanoTime();
        while (!holds.getAsBoolean()) {
            assertThat(Duration.ofNanos(System.nanoTime() - start)).as(what).isLessThan(Duration.ofMinutes(1));
            LockSupport.parkNanos(150_000_000);
        }
    }
}
