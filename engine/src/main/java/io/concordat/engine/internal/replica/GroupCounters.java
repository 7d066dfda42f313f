package io.concordat.engine.internal.replica;

import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;

/** What a group has done at this node since its start, over all epochs. Thread-safe. */
final class GroupCounters {
    final LongAdder batches = new LongAdder();
    final LongAdder commands = new LongAdder();

    /** How long executing batches has taken. */
    final LongAdder applyNanos = new LongAdder();

    final LongAdder busy = new LongAdder();
    final LongAdder expired = new LongAdder();
    final LongAdder requests = new LongAdder();
    final LongAdder requestNanos = new LongAdder();

    /** Gets the nanoseconds from admission to execution of each request. */
    volatile LongConsumer requestTimes = nanos -> {};

    /** Gets the nanoseconds that each batch took. */
    volatile LongConsumer batchTimes = nanos -> {};

    synchronized void listen(LongConsumer ofRequests, LongConsumer ofBatches) {
        requestTimes = requestTimes.andThen(ofRequests);
        batchTimes = batchTimes.andThen(ofBatches);
    }
}
