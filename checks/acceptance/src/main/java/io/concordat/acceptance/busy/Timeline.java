package io.concordat.acceptance.busy;

import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** The seconds since the driver began, and its log on stderr. */
@NullMarked
final class Timeline {
    private static final long ZERO = System.nanoTime();

    private Timeline() {}

    static double now() {
        return (System.nanoTime() - ZERO) / 1e9;
    }

    static void say(String text) {
        System.err.println(String.format(Locale.ROOT, "%6.1f %s", now(), text));
    }

    static void sleep(double seconds) {
        for (double end = now() + seconds; now() < end; ) {
            LockSupport.parkNanos((long) ((end - now()) * 1e9));
        }
    }

    /** Returns false if the condition is not met within so many seconds. */
    static boolean await(double seconds, BooleanSupplier condition) {
        for (double end = now() + seconds; !condition.getAsBoolean(); sleep(0.05)) {
            if (now() > end) {
                return false;
            }
        }
        return true;
    }

    static void inBackground(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
    }
}
