package io.concordat.simulation.internal.time;

import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.Map;
import java.util.Objects;
import java.util.Timer;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** The threads of one incarnation, as tasks of the schedule. Hand-offs take a short time, and sometimes a long one. */
public final class SimulatedRuntime implements HostRuntime {
    private static final long HAND_OFF_NANOS = 20_000;
    private static final long HICCUP_NANOS = 2_000_000;
    private static final long LATE_READER_NANOS = 100_000_000;

    private final VirtualTime time;
    private final Incarnation incarnation;
    private final NodeClock clock;
    private final RandomSource random;
    private final RandomSource jitter;
    private final Map<String, Loop> loops = new TreeMap<>();

    public SimulatedRuntime(VirtualTime time, Incarnation incarnation, NodeClock clock, RandomSource random) {
        this.time = time;
        this.incarnation = incarnation;
        this.clock = clock;
        this.random = random.split();
        this.jitter = random.split();
        clock.resume();
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public Clock workClock() {
        return new Clock() {
            @Override
            public long monotonicNanos() {
                return clock.monotonicNanos() + incarnation.cpu().unpaidReadingNanos();
            }

            @Override
            public long wallMillis() {
                return clock.wallMillis();
            }
        };
    }

    @Override
    public RandomSource random() {
        return random;
    }

    @Override
    public Loop newLoop(String name) {
        Loop loop = new SimulatedLoop();
        loops.put(name, loop);
        return loop;
    }

    /** Keeps the newest loop of this name busy, before the tasks that it gets from now on. */
    public void occupy(String name, ProcessCpu.Work work, long amount) {
        Objects.requireNonNull(loops.get(name), name)
                .execute(() -> incarnation.cpu().charge(work, amount));
    }

    @Override
    public Executor pool() {
        return poolAfter(this::handOff);
    }

    /** Readers often begin late, so that batches, snapshots and handovers come between a view and its use. */
    @Override
    public Executor newDetachedPool(String name) {
        return poolAfter(() -> jitter.nextLong(jitter.chance(0.25) ? LATE_READER_NANOS : HICCUP_NANOS));
    }

    private Executor poolAfter(LongSupplier delay) {
        return task -> {
            incarnation.effect();
            ProcessCpu cpu = incarnation.cpu();
            cpu.whenPaid(() -> time.after(delay.getAsLong(), incarnation, Activity.POOL, () -> cpu.pool()
                    .execute(task)));
        };
    }

    @Override
    public int poolThreads() {
        return incarnation.cpu().poolThreads();
    }

    /** A message that reached a replica before it was paid for would hold back the wake-up for all later inputs. */
    @Override
    public Executor newResultQueue() {
        if (incarnation.cpu().equals(ProcessCpu.FREE)) {
            return Runnable::run;
        }
        Executor outbox = incarnation.cpu().newOutbox();
        return result -> outbox.execute(() -> time.after(0, incarnation, Activity.CPU, result));
    }

    private long handOff() {
        long draw = jitter.nextLong();
        return (draw & 0xff) == 0 ? (draw >>> 8) % HICCUP_NANOS : 1_000 + (draw >>> 8) % HAND_OFF_NANOS;
    }

    @Override
    public void close() {}

    /** Tasks keep their order; timers use the clock of the node, and then wait behind earlier tasks. */
    private final class SimulatedLoop implements Loop {
        private final Executor thread = incarnation.cpu().newLoop();
        private final Executor outbox = incarnation.cpu().newOutbox();
        private long last;

        @Override
        public void execute(Runnable task) {
            incarnation.effect();
            outbox.execute(() -> {
                last = Math.max(last, time.now() + handOff());
                time.at(last, incarnation, Activity.LOOP, () -> thread.execute(task));
            });
        }

        /** Where work costs time, tasks may also wait for a core, so the loop never counts as idle. */
        @Override
        public boolean tryHere(Runnable task) {
            boolean idle = last < time.now() && incarnation.cpu().equals(ProcessCpu.FREE);
            if (idle) {
                task.run();
            }
            return idle;
        }

        @Override
        public Timer schedule(long delayNanos, Runnable task) {
            incarnation.effect();
            Countdown timer = new Countdown(thread, task, clock.monotonicNanos() + Math.max(0, delayNanos));
            timer.waitFor(clock.virtualDelay(Math.max(0, delayNanos)) + clock.lateNanos + handOff());
            return timer;
        }
    }

    /** A timer, which stands still while its machine is suspended. */
    private final class Countdown implements Loop.Timer {
        private final Executor thread;
        private final Runnable task;
        private final long due;
        private Loop.Timer expiry = () -> {};
        private boolean cancelled;

        Countdown(Executor thread, Runnable task, long due) {
            this.thread = thread;
            this.task = task;
            this.due = due;
        }

        void waitFor(long delay) {
            int before = clock.disturbances;
            expiry = time.after(delay, incarnation, Activity.TIMER, () -> {
                long left = due - clock.monotonicNanos();
                if (clock.disturbances != before && left > 0) {
                    waitFor(clock.virtualDelay(left));
                    return;
                }
                thread.execute(() -> {
                    if (!cancelled) {
                        task.run();
                    }
                });
            });
        }

        @Override
        public void cancel() {
            cancelled = true;
            expiry.cancel();
        }
    }

    /** The two clocks of a machine: a monotonic one that may drift or stand still, and a wall clock that can be set. */
    public static final class NodeClock implements Clock {
        public static final long FIRST_DATE_MILLIS = 1_760_000_000_000L;

        private static final long MILLION = 1_000_000;

        private final VirtualTime time;
        private long driftPpm;
        private long slewPpm;
        /** What slewing had added to the wall clock at {@code slewedAt}. */
        private long slewedNanos;

        private long slewedAt;
        /** Counts suspensions and slews, which change when the pending timers are due. */
        private int disturbances;
        /** In the future while the machine is suspended. */
        private long anchorVirtual;

        private long anchorLocal;
        private long wallOffsetMillis;
        private long lateNanos;

        /** {@code origin} is what the monotonic clock shows now. It is different on every machine. */
        public NodeClock(VirtualTime time, long origin) {
            this.time = time;
            this.anchorVirtual = time.now();
            this.anchorLocal = origin;
        }

        @Override
        public long monotonicNanos() {
            long passed = Math.max(0, time.now() - anchorVirtual);
            return anchorLocal + passed + Math.floorDiv(passed * ratePpm(), MILLION);
        }

        @Override
        public long wallMillis() {
            return FIRST_DATE_MILLIS + (time.now() + slewedNanos()) / MILLION + wallOffsetMillis;
        }

        /** From now on the monotonic clock runs {@code ppm} parts per million fast. */
        public void drift(long ppm) {
            anchor(time.now());
            driftPpm = ppm;
        }

        /** From now on both clocks run {@code ppm} parts per million fast, in place of the drift; 0 ends that. */
        public void slew(long ppm) {
            anchor(time.now());
            slewedNanos = slewedNanos();
            slewedAt = time.now();
            disturbances++;
            slewPpm = ppm;
        }

        public boolean slews() {
            return slewPpm != 0;
        }

        /** How far slewing has moved the wall clock. */
        public long slewedNanos() {
            return slewedNanos + Math.floorDiv((time.now() - slewedAt) * slewPpm, MILLION);
        }

        /** Stops the monotonic clock and {@code process}, which runs on this machine. */
        public void suspend(Incarnation process, long nanos) {
            disturbances++;
            anchor(time.now() + nanos);
            process.freezeUntil(anchorVirtual);
        }

        /** Ends a suspension early, as the start of a process does. */
        public void resume() {
            anchorVirtual = Math.min(anchorVirtual, time.now());
        }

        private void anchor(long runsFrom) {
            anchorLocal = monotonicNanos();
            anchorVirtual = Math.max(anchorVirtual, runsFrom);
        }

        private long ratePpm() {
            return slews() ? slewPpm : driftPpm;
        }

        /** From now on each timer expires so much later than it should. */
        public void late(long nanos) {
            lateNanos = nanos;
        }

        /** Sets the wall clock. The monotonic clock does not change. */
        public void jumpWall(long millis) {
            wallOffsetMillis += millis;
        }

        public void setWall(long millis) {
            jumpWall(millis - wallMillis());
        }

        /** Virtual nanoseconds until this clock has advanced by {@code localNanos}, never fewer. */
        long virtualDelay(long localNanos) {
            long ppm = ratePpm();
            if (ppm == 0) {
                return localNanos;
            }
            return localNanos - Math.floorDiv(localNanos * ppm, MILLION + ppm) + 1;
        }
    }
}
