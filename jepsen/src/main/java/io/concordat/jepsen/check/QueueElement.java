package io.concordat.jepsen.check;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Operation.Interval;
import org.jspecify.annotations.Nullable;

/** A value that is added to a queue once, with the operations that add and remove it. */
final class QueueElement {
    final Operation added;

    /** Null when no operation reports the value. */
    @Nullable
    Operation removed;

    /** The element that the same drain removed just before this one. */
    @Nullable
    QueueElement drainedAfter;

    QueueElement(Operation added) {
        this.added = added;
    }

    int removalCalled() {
        return removed == null ? Interval.NEVER : removed.called();
    }

    int removalReturned() {
        return removed == null ? Interval.NEVER : removed.returned();
    }

    /** Orders the removals of one drain, which share their interval. */
    int removalId() {
        return removed == null ? added.id() : removed.id();
    }
}
