package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.loops.GroupLoops;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the frozen views of a machine's own structure. They are users' code, so they stay out of the pool, which all
 * groups need for signatures. Most machines have no such structure, so the thread starts at its first use. Thread-safe.
 */
final class ViewThread implements Executor {
    private final GroupLoops loops;
    private final String purpose;
    private final MachineCalls calls;
    private @Nullable Loop loop;
    private boolean stopped;

    ViewThread(ReplicaHealth health, GroupLoops loops, String purpose) {
        this.loops = loops;
        this.purpose = purpose;
        this.calls = new MachineCalls(health.name, health.counters.failures);
    }

    MachineCalls calls() {
        return calls;
    }

    @Override
    public synchronized void execute(Runnable task) {
        if (loop == null && !stopped) {
            loop = loops.of(purpose);
        }
        if (loop != null) {
            loop.execute(task);
        }
    }

    synchronized void stop() {
        stopped = true;
        calls.cancel();
    }
}
