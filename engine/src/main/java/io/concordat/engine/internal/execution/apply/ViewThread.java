package io.concordat.engine.internal.execution.apply;

import io.concordat.engine.internal.context.GroupParts;
import io.concordat.engine.internal.context.ReplicaContext;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the frozen views of a machine's own structure. They are users' code, so they stay out of the pool, which all
 * groups need for signatures. Most machines have no such structure, so the thread starts at its first use. Thread-safe.
 */
final class ViewThread implements Executor {
    private final GroupParts parts;
    private final String purpose;
    private final MachineCalls calls;
    private @Nullable Loop loop;
    private boolean stopped;

    ViewThread(ReplicaContext context, String purpose) {
        this.parts = context.parts();
        this.purpose = purpose;
        this.calls = new MachineCalls(context.group().name(), context.parts().counters.failures);
    }

    MachineCalls calls() {
        return calls;
    }

    @Override
    public synchronized void execute(Runnable task) {
        if (loop == null && !stopped) {
            loop = parts.loop(purpose);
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
