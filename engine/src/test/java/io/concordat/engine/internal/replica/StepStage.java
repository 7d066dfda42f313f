package io.concordat.engine.internal.replica;

import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;

/**
 * Runs every task on the test's own thread, in the order in which tasks were handed over, and has a clock that only the
 * test moves. A test gives the same result on every machine, however busy. Each task has a depth: how many hand-overs
 * led to it.
 */
public final class StepStage implements HostRuntime, ContractNode.Stage {
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final PriorityQueue<Alarm> alarms =
            new PriorityQueue<>(Comparator.comparingLong(Alarm::at).thenComparingLong(Alarm::order));
    private final ArrayDeque<Runnable> held = new ArrayDeque<>();
    private final ArrayDeque<Runnable> detached = new ArrayDeque<>();
    private String heldLoop = "";
    private long nanos = 1;
    private long alarmsSoFar;
    private int depth;

    private record Alarm(long at, long order, Runnable task) {}

    /** How many hand-overs led to what runs now. */
    int depth() {
        return depth;
    }

    void handOver(Runnable task) {
        int deeper = depth + 1;
        tasks.add(() -> {
            depth = deeper;
            task.run();
        });
    }

    /** The loop of this name runs no task until {@link #release}. */
    public void hold(String loop) {
        heldLoop = loop;
    }

    public void release() {
        heldLoop = "";
        held.forEach(this::handOver);
        held.clear();
        settle();
    }

    @Override
    public void settle() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
        depth = 0;
    }

    /** Its tasks wait for {@link #runDetached}. */
    @Override
    public Executor newDetachedPool(String name) {
        return detached::add;
    }

    /** A detached task may call this too. It then stands for a thread that is blocked while the others run. */
    void runDetached() {
        for (settle(); !detached.isEmpty(); settle()) {
            detached.remove().run();
        }
    }

    /** Lets time pass; timers that are due fire on the way. */
    public void advance(Duration time) {
        long end = nanos + time.toNanos();
        for (Alarm next = alarms.peek(); next != null && next.at <= end; next = alarms.peek()) {
            alarms.remove();
            nanos = next.at;
            handOver(next.task);
            settle();
        }
        nanos = end;
    }

    @Override
    public HostRuntime runtime() {
        return this;
    }

    @Override
    public Clock clock() {
        return new Clock() {
            @Override
            public long monotonicNanos() {
                return nanos;
            }

            @Override
            public long wallMillis() {
                return nanos / 1_000_000;
            }
        };
    }

    @Override
    public RandomSource random() {
        return new SeededRandom(1);
    }

    @Override
    public Loop newLoop(String name) {
        return new Loop() {
            private int unfinished;

            @Override
            public void execute(Runnable task) {
                unfinished++;
                Runnable counted = () -> {
                    task.run();
                    unfinished--;
                };
                if (name.equals(heldLoop)) {
                    held.add(counted);
                } else {
                    handOver(counted);
                }
            }

            @Override
            public void executeHereWhenIdle(Runnable task) {
                if (unfinished > 0 || name.equals(heldLoop)) {
                    execute(task);
                    return;
                }
                unfinished++;
                task.run();
                unfinished--;
            }

            @Override
            public Timer schedule(long delayNanos, Runnable task) {
                Alarm alarm = new Alarm(nanos + delayNanos, alarmsSoFar++, () -> execute(task));
                alarms.add(alarm);
                return () -> alarms.remove(alarm);
            }
        };
    }

    @Override
    public Executor pool() {
        return this::handOver;
    }

    @Override
    public void close() {
        settle();
    }
}
