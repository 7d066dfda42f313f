package io.concordat.engine.internal.execution;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import org.jspecify.annotations.Nullable;

/**
 * From which bundle recent commands were executed, for receipts. Other bundles may hold other commands under the same
 * numbers, also in the same batch.
 *
 * <p>Voters prove only batches of their own epoch. So a run of an earlier epoch counts again when the very same bundle
 * is repeated in this one. The mark of a stored reply would not do, because a client can make another command that has
 * the same checksum. Confined to the applying loop.
 */
public final class ExecutedRuns {
    public final RecentEntries ofNode;
    /** Each is its own key, because one bundle can have several. */
    private final RecentEntries.Table<Run, Run> runs;
    /** By bundle. */
    private final RecentEntries.Table<Hash, Run> ofEarlierEpochs;

    /** The commands from {@code first} to before {@code end}, executed from {@code bundle} in batch {@code index}. */
    public record Run(Bytes session, long first, long end, long index, Hash bundle) {}

    public ExecutedRuns(RecentEntries ofNode) {
        this.ofNode = ofNode;
        this.runs = ofNode.newTable();
        this.ofEarlierEpochs = ofNode.newTable();
    }

    public void executed(BundleResult result, long index) {
        BundleResult.Origin origin = result.origin();
        if (origin == null) {
            return;
        }
        Run earlier = ofEarlierEpochs.remove(origin.bundle());
        if (earlier != null) {
            add(new Run(earlier.session, earlier.first, earlier.end, index, earlier.bundle));
        }
        long end = result.firstNumber() + result.count();
        if (origin.firstNumber() < end) {
            // Compact: a slice would keep the whole frame in memory.
            add(new Run(result.session().compact(), origin.firstNumber(), end, index, origin.bundle()));
        }
    }

    private void add(Run run) {
        runs.put(run, run);
    }

    public void epochEnded() {
        for (Run run : runs.values()) {
            runs.remove(run);
            ofEarlierEpochs.put(run.bundle, run);
        }
    }

    /** Null if this epoch has no such run, or it is no longer stored. */
    public @Nullable Run with(Bytes session, long number) {
        for (Run run : runs.values()) {
            if (number >= run.first && number < run.end && run.session.equals(session)) {
                return run;
            }
        }
        return null;
    }
}
