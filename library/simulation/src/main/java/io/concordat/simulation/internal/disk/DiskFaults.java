package io.concordat.simulation.internal.disk;

/** The faults that a disk has now. {@link #heal} ends them all. */
public final class DiskFaults {
    /** Every sync takes so many times as long. */
    public long slowness;

    /** Every sync takes so much longer, as on a worn or throttled disk. */
    public long delayNanos;

    /** The next sync fails. Its data may survive or not. */
    public boolean failNextSync;

    public boolean full;
    /** Only the reserve of the disk is left. */
    public boolean low;

    private long stalledUntil;
    private long lastReturn;

    DiskFaults() {
        heal();
    }

    public void heal() {
        slowness = 1;
        delayNanos = 0;
        stalledUntil = 0;
        failNextSync = false;
        full = false;
        low = false;
    }

    /** No sync returns before {@code time}. A shorter stall does not end a longer one. */
    public void stallUntil(long time) {
        stalledUntil = Math.max(stalledUntil, time);
    }

    /** Whether syncs return as soon as on a healthy disk. */
    public boolean prompt(long now) {
        return slowness == 1 && delayNanos == 0 && stalledUntil <= now;
    }

    /** Whether no stall has delayed a sync since {@code time}. */
    public boolean unstalledSince(long time) {
        return stalledUntil <= time;
    }

    /** When a sync returns that would take {@code nanos} on a healthy disk. */
    long syncDone(long now, long nanos) {
        long returns = Math.max(now + nanos * slowness + delayNanos, stalledUntil);
        lastReturn = Math.max(lastReturn, returns);
        return returns;
    }

    /** When the last of the syncs that have begun returns. Healing does not make them faster. */
    public long lastReturn() {
        return lastReturn;
    }
}
