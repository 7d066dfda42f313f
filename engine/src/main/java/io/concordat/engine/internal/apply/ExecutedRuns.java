package io.concordat.engine.internal.apply;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.BundleResult;
import io.concordat.error.ErrorCode;
import java.util.ArrayDeque;
import java.util.Deque;

/** The log index of recently executed commands, for receipts. Confined to the applying loop. */
final class ExecutedRuns {
    private final int most;
    private final Deque<Run> runs = new ArrayDeque<>();

    /** Consecutive commands of one bundle. */
    private record Run(Bytes session, long first, int count, long index) {
        boolean holds(Bytes ofSession, long number) {
            return number >= first && number - first < count && session.equals(ofSession);
        }
    }

    /** @param most how many bundles are stored; 0 where members give no receipts */
    ExecutedRuns(int most) {
        this.most = most;
    }

    void executed(BundleResult result, long index) {
        ErrorCode error = result.error();
        if (most == 0 || error != null || result.kind() != Bundle.Kind.COMMANDS) {
            return;
        }
        // Compact: a slice would keep the whole frame in memory.
        runs.addLast(new Run(result.session().compact(), result.firstNumber(), result.count(), index));
        if (runs.size() > most) {
            runs.removeFirst();
        }
    }

    /** The index of the first stored batch with the command, 0 for none. */
    long indexOf(Bytes session, long number) {
        for (Run run : runs) {
            if (run.holds(session, number)) {
                return run.index();
            }
        }
        return 0;
    }
}
