package io.concordat.client.internal.link;

import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.CallFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Completes the futures of one reply frame, or of reads that were answered together: each on the thread that waits for
 * it, or else together in one task. Requests that are submitted in the meantime are held back and leave together,
 * except in {@link #deliverLast}. When a callback blocks, further tasks complete the rest. Confined to the loop, except
 * {@link #isUnderWay} and {@link #sendsHere}.
 */
public final class Delivery {
    /** A callback holds back new requests for one tick, and a blocked one holds back other results for two. */
    private static final long TICK_NANOS = 2_000_000;
    /** A frame that takes more ticks has slow callbacks. */
    private static final int SLOW_TICKS = 25;

    private final Loop loop;
    private final Executor callbacks;
    private final BooleanSupplier noneSubmitted;
    private final Pump pump;
    private final List<Run> runs = new ArrayList<>();
    private final AtomicInteger underWay = new AtomicInteger();
    /** Futures of {@link #deliverLast} that wait for a thread. */
    private final AtomicInteger lastUntaken = new AtomicInteger();

    private final AtomicBoolean cameAlone = new AtomicBoolean();

    private boolean ticking;

    /** A call whose outcome is known. */
    public interface Result {
        CompletableFuture<?> future();

        /** Completes the future. This runs the caller's code, so never call it on a loop. */
        void notifyCaller();
    }

    /** Takes submitted commands and sends what may be sent; runs on the loop. */
    public interface Pump {
        /** {@code all}: include the commands of callbacks that still run. */
        void pump(boolean all);
    }

    public Delivery(Loop loop, Executor callbacks, BooleanSupplier noneSubmitted, Pump pump) {
        this.loop = loop;
        this.callbacks = callbacks;
        this.noneSubmitted = noneSubmitted;
        this.pump = pump;
    }

    /** If so, the commands submitted so far are taken at its end or at the next tick, and need not wake the loop. */
    public boolean isUnderWay() {
        return underWay.get() != 0;
    }

    /** Whether each future has a thread that completes it, so that the loop's timers are no longer needed. */
    public boolean isHandedOver() {
        return lastUntaken.get() == 0 && runs.stream().allMatch(Run::allTaken);
    }

    public void deliver(List<? extends Result> decided) {
        if (decided.isEmpty()) {
            return;
        }
        Run run = new Run(decided);
        runs.removeIf(Run::isOver);
        runs.add(run);
        underWay.incrementAndGet();
        tickLater();
        run.begin(lastUntaken.get() == 0 && runs.stream().allMatch(earlier -> earlier.tasks == 0));
    }

    /**
     * For a session that has nothing else outstanding. Its next command has no others to wait for, so nothing is held
     * back, and no timer wakes the loop.
     */
    public void deliverLast(List<? extends Result> decided) {
        if (decided.size() != 1 || isUnderWay()) {
            deliver(decided);
            return;
        }
        Result only = decided.get(0);
        cameAlone.set(true);
        if (lastUntaken.get() == 0 && CallFuture.handToWaiter(only.future(), only::notifyCaller)) {
            return;
        }
        lastUntaken.incrementAndGet();
        callbacks.execute(() -> {
            lastUntaken.decrementAndGet();
            only.notifyCaller();
        });
    }

    /** Whether the last result came alone. True only once for each: the command after it is probably alone too. */
    public boolean sendsHere() {
        return cameAlone.getAndSet(false);
    }

    /** Gives each remaining future a task, so that none needs the loop's timers. */
    public void handOver() {
        runs.forEach(run -> run.addTasks(Math.max(0, run.commands.size() - run.next.get())));
    }

    private void tickLater() {
        if (!ticking) {
            ticking = true;
            loop.schedule(TICK_NANOS, this::tick);
        }
    }

    private void tick() {
        ticking = false;
        runs.removeIf(Run::isOver);
        if (!runs.isEmpty()) {
            runs.forEach(Run::watch);
            tickLater();
            pump.pump(true);
        }
    }

    /** The futures of one frame. Each task takes the next one until none is left. */
    private final class Run {
        private final List<? extends Result> commands;
        private final AtomicInteger next = new AtomicInteger();
        private final AtomicInteger started = new AtomicInteger();
        private final AtomicInteger completedByWaiters = new AtomicInteger();
        private final AtomicBoolean over = new AtomicBoolean();
        private int tasks;
        private int ticks;
        private int takenAtLastTick = -1;

        Run(List<? extends Result> commands) {
            this.commands = commands;
        }

        /**
         * From the first future without a waiter, tasks keep the order: its caller may wait for a later one.
         *
         * @param noTaskAhead whether no earlier frame still has such a future
         */
        void begin(boolean noTaskAhead) {
            while (noTaskAhead && !allTaken() && handToWaiter(commands.get(next.get()))) {
                next.incrementAndGet();
            }
            if (!allTaken()) {
                addTasks(1);
            }
        }

        private boolean handToWaiter(Result command) {
            return CallFuture.handToWaiter(command.future(), () -> {
                command.notifyCaller();
                if (completedByWaiters.incrementAndGet() == commands.size() && end() && !noneSubmitted.getAsBoolean()) {
                    // Not on this thread, so that its own next command can still join the bundle.
                    loop.execute(() -> pump.pump(false));
                }
            });
        }

        boolean allTaken() {
            return next.get() >= commands.size();
        }

        boolean isOver() {
            return over.get();
        }

        void addTasks(int count) {
            tasks += count;
            for (int i = 0; i < count; i++) {
                callbacks.execute(this::complete);
            }
        }

        void watch() {
            int taken = next.get();
            boolean slow = ++ticks > SLOW_TICKS;
            if (taken >= commands.size()) {
                if (slow) {
                    end();
                }
            } else if (started.get() == tasks) {
                // While a task waits for a thread, further ones would only wait behind it.
                boolean blocked = taken == takenAtLastTick;
                takenAtLastTick = taken;
                if (blocked || slow) {
                    addTasks(blocked ? Math.min(tasks, commands.size() - taken) : 1);
                }
            }
        }

        private void complete() {
            started.incrementAndGet();
            boolean interrupted = false;
            try {
                for (int i = next.getAndIncrement(); i < commands.size(); i = next.getAndIncrement()) {
                    // An interrupt that one callback leaves behind is not meant for the next.
                    interrupted |= Thread.interrupted();
                    commands.get(i).notifyCaller();
                }
            } finally {
                if (end() && !noneSubmitted.getAsBoolean()) {
                    loop.executeHereWhenIdle(() -> pump.pump(false));
                }
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        /** Stops holding back commands. Returns whether it was the last run that did so. */
        private boolean end() {
            return over.compareAndSet(false, true) && underWay.decrementAndGet() == 0;
        }
    }
}
