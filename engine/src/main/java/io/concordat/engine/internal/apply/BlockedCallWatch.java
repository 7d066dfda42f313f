package io.concordat.engine.internal.apply;

import io.concordat.api.Condition;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.MachineCalls.Call;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.loops.GroupLoops;
import io.concordat.text.internal.Logs;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reports a state machine that holds up its group. A command that does not return is not failed: a timeout would give
 * different results on different replicas. The watch runs on the read loop, which never calls users' code.
 */
public final class BlockedCallWatch {
    private static final Logger LOG = Logs.of(BlockedCallWatch.class);
    private static final long PERIOD_NANOS = 500_000_000;
    /** Checks are counted instead of time, so that a pause of the whole process is not blamed on the machine. */
    private static final int CHECKS = 6;
    /** These calls may fail on one replica alone. A client repeats a query at each member, and would block them all. */
    private static final Set<String> INTERRUPTIBLE = Set.of("query", "metrics", "isFast");
    /** The default timeout of a client. */
    private static final int CHECKS_TO_INTERRUPT = 20;
    /** The next checkpoint makes up for a single missing one. */
    private static final int MISSED_CHECKPOINTS = 2;

    private final ReplicaHealth health;
    private final GroupLoops loops;
    private final Watched execution;
    private final List<Watched> all;
    private final AtomicInteger missedCheckpoints = new AtomicInteger();
    private volatile boolean stopped;

    BlockedCallWatch(
            ReplicaHealth health, GroupLoops loops, MachineCalls executing, MachineCalls hashing, MachineCalls saving) {
        this.health = health;
        this.loops = loops;
        this.execution = new Watched(executing);
        this.all = List.of(execution, new Watched(hashing), new Watched(saving));
    }

    /** {@code cancel} runs when the node closes while a call blocks: an inline call holds the loop that stops it. */
    void start(Runnable cancel) {
        loops.reading.schedule(loops.untilNext(PERIOD_NANOS), () -> check(cancel));
    }

    void stop() {
        stopped = true;
    }

    /** Whether commands wait for a call that does not return. Any thread. */
    public boolean executionBlocked() {
        return execution.blocked != null;
    }

    /** Whether the state of a checkpoint could be hashed. Any thread. */
    public void checkpoint(boolean hashed) {
        missedCheckpoints.updateAndGet(missed -> hashed ? 0 : missed + 1);
    }

    private void check(Runnable cancel) {
        if (stopped) {
            return;
        }
        String reason = null;
        for (Watched watched : all) {
            watched.check();
            reason = reason == null ? watched.blocked : reason;
        }
        if (reason == null && missedCheckpoints.get() >= MISSED_CHECKPOINTS) {
            reason = "the state machine fails in freeze or Frozen.writeTo, which checkpoints need; see the log";
        }
        if (reason == null) {
            health.conditions.clear(Condition.MACHINE_BLOCKED);
        } else {
            health.conditions.raise(Condition.MACHINE_BLOCKED, reason);
        }
        if (executionBlocked() && health.conditions.holds(Condition.CLOSED)) {
            cancel.run();
        }
        start(cancel);
    }

    private final class Watched {
        private final MachineCalls calls;
        private @Nullable Call last;
        private long checks;
        private volatile @Nullable String blocked;

        Watched(MachineCalls calls) {
            this.calls = calls;
        }

        void check() {
            Call call = calls.running();
            if (call == null || !call.equals(last)) {
                if (blocked != null) {
                    LOG.info("group {}: the state machine continues", health.name);
                }
                blocked = null;
                last = call;
                checks = 0;
            } else if (++checks == CHECKS) {
                blocked = "the state machine is blocked in " + call.method() + " for more than "
                        + CHECKS * PERIOD_NANOS / 1_000_000_000 + " s";
                Throwable stack =
                        new Throwable("stack of thread " + call.thread().getName());
                stack.setStackTrace(call.thread().getStackTrace());
                LOG.warn(
                        "group {}: {}. This member is not ready until the call returns. A state machine must not"
                                + " wait or do I/O.",
                        health.name,
                        blocked,
                        stack);
            } else if (checks >= CHECKS_TO_INTERRUPT && INTERRUPTIBLE.contains(call.method())) {
                calls.interrupt(call);
            }
        }
    }
}
