package io.concordat.engine.internal.order.intake;

import io.concordat.engine.internal.order.intake.PendingReads.Read;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A client keeps its read at the node that it has named while that node's status is ready. But a node takes seconds to
 * notice that it is cut off or blocked. So after telling its status, it reports each such read that has not begun by
 * its deadline, while the voters can still answer.
 *
 * <p>The read stays in its queue and keeps its share, until it is refused there too. Thread-safe.
 */
public final class LateReads {
    private static final long CHECK_NANOS = 20_000_000;

    private final QueryCaller caller;
    private final Loop loop;
    private final Clock clock;
    private final Consumer<Read> report;
    private final AtomicBoolean watching = new AtomicBoolean();

    public LateReads(QueryCaller caller, Loop loop, Clock clock, Consumer<Read> report) {
        this.caller = caller;
        this.loop = loop;
        this.clock = clock;
        this.report = report;
    }

    public void add(Read read) {
        if (read.deadline() != RequestDeadlines.NEVER) {
            caller.notBegun.put(read.id(), read);
        }
    }

    /** Checks until no read waits any more. */
    public void watch() {
        if (!caller.notBegun.isEmpty() && !caller.isGone() && watching.compareAndSet(false, true)) {
            loop.schedule(CHECK_NANOS, this::check);
        }
    }

    private void check() {
        long now = clock.monotonicNanos();
        caller.notBegun.forEach((id, read) -> {
            if (read.expired(now) && caller.notBegun.remove(id) != null) {
                report.accept(read);
            }
        });
        watching.set(false);
        watch();
    }
}
