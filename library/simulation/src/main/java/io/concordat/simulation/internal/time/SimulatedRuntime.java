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
import java.util.concurrent.atomic.AtomicBoolean;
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
            long delay = clock.virtualDelay(Math.max(0, delayNanos)) + clock.lateNanos + handOff();
            AtomicBoolean cancelled = new AtomicBoolean();
            Timer expiry = time.after(
                    delay,
                    incarnation,
                    Activity.TIMER,
                    () -> thread.execute(() -> {
                        if (!cancelled.get()) {
                            task.run();
                        }
                    }));
            return () -> {
                cancelled.set(true);
                expiry.cancel();
            };
        }
    }

    /** The two clocks of a machine: a monotonic one that may drift, and a wall clock that can be set. */
    public static final class NodeClock implements Clock {
        public static final long FIRST_DATE_MILLIS = 1_760_000_000_000L;

        private static final long MILLION = 1_000_000;

        private final VirtualTime time;
        private long driftPpm;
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
            long passed = time.now() - anchorVirtual;
            return anchorLocal + passed + Math.floorDiv(passed * driftPpm, MILLION);
        }

        @Override
        public long wallMillis() {
            return FIRST_DATE_MILLIS + time.now() / MILLION + wallOffsetMillis;
        }

        /** From now on the monotonic clock runs {@code ppm} parts per million fast. */
        public void drift(long ppm) {
            anchorLocal = monotonicNanos();
            anchorVirtual = time.now();
            driftPpm = ppm;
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
            if (driftPpm == 0) {
                return localNanos;
            }
            return localNanos - Math.floorDiv(localNanos * driftPpm, MILLION + driftPpm) + 1;
        }
    }
}
