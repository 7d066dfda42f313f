package io.concordat.engine.internal.health;

import io.concordat.engine.internal.execution.FailureTally;
import io.concordat.engine.internal.state.store.ViewWatch;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;

/** What a group has done at this node since its start, over all epochs. Thread-safe. */
public final class GroupCounters {
    public final LongAdder batches = new LongAdder();
    public final LongAdder commands = new LongAdder();
    /** The commands that have reached the state machine since the applier last reported to its replica. */
    public final LongAdder newCommands = new LongAdder();

    /** How long executing batches has taken. */
    public final LongAdder applyNanos = new LongAdder();

    public final FailureTally failures = new FailureTally();
    public final LongAdder leaderTaskFailures = new LongAdder();
    public final ViewWatch views = new ViewWatch();

    public final LongAdder busy = new LongAdder();
    public final LongAdder expired = new LongAdder();
    public final LongAdder requests = new LongAdder();
    public final LongAdder requestNanos = new LongAdder();

    /** Gets the nanoseconds from admission to execution of each request. */
    public volatile LongConsumer requestTimes = nanos -> {};

    /** Gets the nanoseconds that each batch took. */
    public volatile LongConsumer batchTimes = nanos -> {};

    public synchronized void listen(LongConsumer ofRequests, LongConsumer ofBatches) {
        requestTimes = requestTimes.andThen(ofRequests);
        batchTimes = batchTimes.andThen(ofBatches);
    }

    /** Why this member has last left a view of PBFT; empty if it never has. */
    public volatile String lastViewChange = "";
}
