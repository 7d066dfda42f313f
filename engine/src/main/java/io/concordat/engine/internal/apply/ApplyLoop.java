package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.execution.usage.GroupUsage;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.text.internal.Thrown;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs the tasks of one epoch on a group's applying loop, until one fails or the replica stops. Thread-safe. */
final class ApplyLoop {
    final Pauses pauses;

    private final Loop loop;
    private final Clock clock;
    final GroupUsage usage;
    private final Consumer<Throwable> failed;
    private volatile boolean stopped;
    private volatile Runnable onStop = () -> {};

    ApplyLoop(Loop loop, Clock clock, GroupUsage usage, Consumer<Throwable> failed) {
        this.loop = loop;
        this.clock = clock;
        this.usage = usage;
        this.failed = failed;
        this.pauses = new Pauses(clock);
    }

    Loop.Timer schedule(long delayNanos, Runnable task) {
        return loop.schedule(delayNanos, guarded(task));
    }

    void execute(Runnable task) {
        loop.execute(guarded(task));
    }

    void executeHereWhenIdle(Runnable task) {
        loop.executeHereWhenIdle(guarded(task));
    }

    /** For requests of other threads, which may still reach a replica that has left its epoch. */
    void executeOr(Runnable afterLeaving, Runnable task) {
        loop.execute(() -> (stopped ? afterLeaving : guarded(task)).run());
    }

    /** False if the question fails, or is not asked any more. */
    BooleanSupplier guardedCheck(BooleanSupplier question) {
        return () -> {
            boolean[] answer = {false};
            guarded(() -> {
                        answer[0] = question.getAsBoolean();
                    })
                    .run();
            return answer[0];
        };
    }

    Runnable guarded(Runnable task) {
        return () -> {
            if (stopped) {
                return;
            }
            long began = clock.monotonicNanos();
            try {
                task.run();
            } catch (Throwable e) {
                if (!(stopped && e instanceof CancellationException)) {
                    stopped = true;
                    failed.accept(Thrown.printable(e));
                }
            }
            usage.worked(pauses.since(began));
        };
    }

    /** For a part that is made after the machine's {@code open}, during which the replica may already stop. */
    void onStop(Runnable action) {
        onStop = action;
    }

    void stop() {
        stopped = true;
        onStop.run();
    }

    boolean hasStopped() {
        return stopped;
    }
}
