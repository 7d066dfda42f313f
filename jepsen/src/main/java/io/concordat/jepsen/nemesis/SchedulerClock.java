package io.concordat.jepsen.nemesis;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The time by which faults are scheduled. Tests replace it, so that the speed of the machine decides nothing. */
interface SchedulerClock {
    SchedulerClock REAL = new SchedulerClock() {
        @Override
        public long nanos() {
            return System.nanoTime();
        }

        @Override
        public boolean await(CountDownLatch stop, long nanos) throws InterruptedException {
            return stop.await(nanos, TimeUnit.NANOSECONDS);
        }
    };

    long nanos();

    /** Returns true as soon as {@code stop} is open, or false after {@code nanos}, which may be negative. */
    boolean await(CountDownLatch stop, long nanos) throws InterruptedException;
}
