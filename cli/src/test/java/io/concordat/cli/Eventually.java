package io.concordat.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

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

    /**
     * For a command that fails only when its timeout is over, but must have heard from the nodes by then to name the
     * reason. The timeout begins at {@code millis}, and is doubled until the command prints {@code reason}.
     */
    public static Ran timesOutWith(String reason, long millis, Function<String, Ran> program, String command) {
        for (long timeout = millis; ; timeout *= 2) {
            Ran ran = program.apply(command + " --timeout " + timeout + "ms");
            assertThat(ran.exit()).as("%s", ran).isNotZero();
            if (ran.out().contains(reason) || ran.err().contains(reason)) {
                return ran;
            }
            assertThat(timeout).as("'%s' is missing in %s", reason, ran).isLessThan(20_000);
        }
    }
}
