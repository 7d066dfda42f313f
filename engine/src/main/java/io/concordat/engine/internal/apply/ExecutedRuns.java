package io.concordat.engine.internal.apply;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.execution.BundleResult;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * From which bundle recent commands were executed, for receipts. Other bundles may hold other commands under the same
 * numbers, also in the same batch. Confined to the applying loop.
 */
final class ExecutedRuns {
    private final int most;
    private final Deque<Run> runs = new ArrayDeque<>();

    /** The commands from {@code first} to before {@code end}, executed from {@code bundle} in batch {@code index}. */
    record Run(Bytes session, long first, long end, long index, Hash bundle) {}

    /** @param most how many bundles are stored; 0 where members give no receipts */
    ExecutedRuns(int most) {
        this.most = most;
    }

    void executed(BundleResult result, long index) {
        BundleResult.Origin origin = result.origin();
        if (most == 0 || origin == null) {
            return;
        }
        long end = result.firstNumber() + result.count();
        // Compact: a slice would keep the whole frame in memory.
        runs.addLast(new Run(result.session().compact(), origin.firstNumber(), end, index, origin.bundle()));
        if (runs.size() > most) {
            runs.removeFirst();
        }
    }

    /** Null if that run is no longer stored. */
    @Nullable
    Run with(Bytes session, long number) {
        for (Run run : runs) {
            if (number >= run.first && number < run.end && run.session.equals(session)) {
                return run;
            }
        }
        return null;
    }
}
