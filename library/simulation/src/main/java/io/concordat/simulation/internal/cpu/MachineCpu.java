package io.concordat.simulation.internal.cpu;

import io.concordat.simulation.internal.time.VirtualTime;
import org.jspecify.annotations.Nullable;

/** The cores of one machine, and their faults. A fault may spare the tasks that are running when it begins. */
public final class MachineCpu {
    private static final int COLD_FACTOR = 10;
    private static final long WARM_UP_NANOS = 5_000_000_000L;

    /** After a slow time, the complaints of other members may still be under way. */
    private static final long AFTERMATH_NANOS = 2_000_000_000L;

    /** A machine with a backlog keeps all its cores busy, so this much spare time shows that it has none. */
    private static final long SPARE_NANOS = 200_000_000;

    /** A member that is still saturated after this time no longer suffers from its fault, but from a defect. */
    private static final long LONGEST_BACKLOG_NANOS = 15_000_000_000L;

    /** Under a fault, work is paid for in slices. Otherwise a task would stay slow long after the fault has ended. */
    private static final long SLICE_NANOS = 20_000_000;

    private final VirtualTime time;
    private final Cores own;
    private final int cores;
    private Costs costs;
    private @Nullable Cores shared;
    private int slowdown = 1;
    private long slowedUntil = -LONGEST_BACKLOG_NANOS;
    private long slowUntilSpare;
    private long spare;
    private long idleCounted;
    private long untilWarm;

    public MachineCpu(VirtualTime time, int cores, Costs costs) {
        this.time = time;
        this.own = new Cores(time, cores);
        this.cores = cores;
        this.costs = costs;
    }

    public int cores() {
        return cores;
    }

    /** For how long at least one of its own cores has had no work. */
    public long idleNanos() {
        return own.idleNanos();
    }

    public Costs costs() {
        return costs;
    }

    /** From now on it is as fast as a server, faults apart. */
    public void speedUp() {
        costs = new Costs(1, costs.commandNanos());
    }

    public int slowdown() {
        return slowdown;
    }

    /** Whether it is slowed down, or was, and has not yet worked off its backlog. */
    public boolean isSlow() {
        long since = time.now() - slowedUntil;
        return slowdown > 1
                || since < AFTERMATH_NANOS
                || (since < LONGEST_BACKLOG_NANOS && countSpare() < slowUntilSpare);
    }

    /** For how long it has had a core to spare. It has none while it shares the cores of others. */
    private long countSpare() {
        spare += shared == null ? own.idleNanos() - idleCounted : 0;
        idleCounted = own.idleNanos();
        return spare;
    }

    /** All work takes {@code factor} times as long; 1 ends the fault. */
    public void slowDown(int factor) {
        if (slowdown > 1) {
            slowedUntil = time.now();
            slowUntilSpare = countSpare() + SPARE_NANOS;
        }
        slowdown = factor;
    }

    /** It runs on {@code others} in place of its own cores; null ends the fault. */
    public void share(@Nullable Cores others) {
        countSpare();
        shared = others;
    }

    /** Work takes ten times as long. That factor falls to 1 during the next five seconds of work. */
    public void coolDown() {
        untilWarm = WARM_UP_NANOS;
    }

    /** Ends all faults. */
    public void heal() {
        share(null);
        slowDown(1);
        untilWarm = 0;
    }

    /** How long a core now needs for work that takes {@code nanos} without faults. */
    long slowed(long nanos) {
        long slowed = nanos * slowdown;
        return slowed + (long) (slowed * (COLD_FACTOR - 1.0) * untilWarm / WARM_UP_NANOS);
    }

    /** The most work to {@link #spend} at once, in nanoseconds without faults. */
    long slice() {
        boolean healthy = slowdown == 1 && shared == null && untilWarm == 0;
        return healthy ? Long.MAX_VALUE : SLICE_NANOS * SLICE_NANOS / slowed(SLICE_NANOS);
    }

    /** Runs {@code done} after work that takes {@code nanos} of a core without faults. */
    void spend(long nanos, Runnable done) {
        long taken = slowed(nanos);
        untilWarm = Math.max(0, untilWarm - taken);
        (shared == null ? own : shared).spend(taken, done);
    }
}
