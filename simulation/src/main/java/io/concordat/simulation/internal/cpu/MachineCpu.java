package io.concordat.simulation.internal.cpu;

import io.concordat.simulation.internal.time.VirtualTime;
import org.jspecify.annotations.Nullable;

/** The cores of one machine, and their faults. A fault may spare the tasks that are running when it begins. */
public final class MachineCpu {
    private static final int COLD_FACTOR = 10;
    private static final long WARM_UP_NANOS = 5_000_000_000L;
    private static final long BACKLOG_NANOS = 2_000_000_000L;

    /** Under a fault, work is paid for in slices. Otherwise a task would stay slow long after the fault has ended. */
    private static final long SLICE_NANOS = 20_000_000;

    private final VirtualTime time;
    private final Cores own;
    private final int cores;
    private Costs costs;
    private @Nullable Cores shared;
    private int slowdown = 1;
    private long backlogUntil;
    /** A machine has no capacity to work off a backlog while it shares its cores. */
    private boolean keepsBacklog;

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

    /** Whether it is slowed down, or was until so recently that its queues may still be full. */
    public boolean isSlow() {
        return slowdown > 1 || keepsBacklog || time.now() < backlogUntil;
    }

    /** All work takes {@code factor} times as long; 1 ends the fault. */
    public void slowDown(int factor) {
        backlogUntil = slowdown > 1 ? time.now() + BACKLOG_NANOS : backlogUntil;
        slowdown = factor;
    }

    /** It runs on {@code others} in place of its own cores; null ends the fault. */
    public void share(@Nullable Cores others) {
        backlogUntil = keepsBacklog ? time.now() + BACKLOG_NANOS : backlogUntil;
        keepsBacklog = others != null && isSlow();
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
