package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for a change that no listener announces. */
public final class Eventually {
    private Eventually() {}

    public static void eventually(String what, BooleanSupplier holds) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        for (long asked = System.nanoTime(); !holds.getAsBoolean(); asked = System.nanoTime()) {
            assertThat(deadline - System.nanoTime()).as(what).isPositive();
            // A question may cost as much as the awaited change, and must leave it most of the processor.
            LockSupport.parkNanos(Math.min(200_000_000, 5_000_000 + 2 * (System.nanoTime() - asked)));
        }
    }

    /** Between the commands of a load in the background, which would otherwise take a whole processor. */
    public static void pace() {
        LockSupport.parkNanos(20_000_000);
    }
}
