package io.concordat.jepsen.check;

import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Operation.Interval;

/**
 * Compares the order of a file with the times in it. A harness reads the clock before it appends an event, so two
 * neighbours may be swapped in a correct file.
 */
final class TimeOrder {
    /** Up to one misplaced operation among so many is a wrong reading of the clock, not a file out of order. */
    private static final int RARE = 20;

    private TimeOrder() {}

    /** True for the files of processes joined end to end, and when each call was written only with its result. */
    static boolean contradicts(History history) {
        long latestCallNanos = -1;
        Interval previous = null;
        int late = 0;
        boolean overlapInFile = false;
        boolean overlapInTime = false;
        for (Operation operation : history.operations()) {
            Interval next = operation.interval();
            if (next.calledNanos() < 0 || next.returnedNanos() < next.calledNanos()) {
                continue;
            }
            if (next.returnedNanos() < latestCallNanos) {
                late++;
            }
            if (previous != null) {
                overlapInFile |= next.called() < previous.returned();
                overlapInTime |= next.calledNanos() < previous.returnedNanos();
            }
            latestCallNanos = Math.max(latestCallNanos, next.calledNanos());
            previous = next;
        }
        return late * RARE > history.operations().size() || (overlapInTime && !overlapInFile);
    }
}
