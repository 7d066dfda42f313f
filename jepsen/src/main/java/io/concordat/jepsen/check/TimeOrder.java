package io.concordat.jepsen.check;

import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Operation.Interval;

/**
 * Compares the order of a file with the times in it. A harness reads the clock before it appends an event, so two
 * neighbours may be swapped in a correct file.
 */
final class TimeOrder {
    private TimeOrder() {}

    /** True for the files of processes joined end to end, and when each call was written only with its result. */
    static boolean contradicts(History history) {
        long latestCallNanos = -1;
        Interval previous = null;
        boolean overlapInFile = false;
        boolean overlapInTime = false;
        for (Operation operation : history.operations()) {
            Interval next = operation.interval();
            if (next.calledNanos() < 0 || next.returnedNanos() < next.calledNanos()) {
                continue;
            }
            if (next.returnedNanos() < latestCallNanos) {
                return true;
            }
            if (previous != null) {
                overlapInFile |= next.called() < previous.returned();
                overlapInTime |= next.calledNanos() < previous.returnedNanos();
            }
            latestCallNanos = Math.max(latestCallNanos, next.calledNanos());
            previous = next;
        }
        return overlapInTime && !overlapInFile;
    }
}
