package io.concordat.engine.internal.state.store;

import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The purges of one database that administrators ask for. A purge may take hours, so they repeat their request until it
 * has ended. A request names an index, so repeated and concurrent ones share the work. Thread-safe; never blocks.
 */
public final class StorePurge {
    private final LongFunction<CompletableFuture<?>> start;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(true);

    /** What the member had executed when the last purge began. */
    private long covered = -1;

    /** The checkpoints that existed when the last purge was first seen to have ended; null until then. */
    private @Nullable Set<String> older;

    /** {@code start}: as {@link StoreDatabase#startPurge}. */
    StorePurge(LongFunction<CompletableFuture<?>> start) {
        this.start = start;
    }

    /**
     * Whether the values that were deleted up to {@code index} have left the database. If not, a purge runs now.
     *
     * @param applied what the member has executed; at least {@code index}
     * @throws CompletionException once for a purge that has failed
     */
    public synchronized boolean reach(long index, long applied, long reserve) {
        if (last.isDone() && covered < index) {
            last = start.apply(reserve);
            covered = applied;
            older = null;
            // Even if it has ended already. This answer tells the administrator that newer snapshots are needed.
            return false;
        }
        if (!last.isDone() || covered < index) {
            return false;
        }
        try {
            last.join();
            return true;
        } catch (CompletionException e) {
            covered = -1;
            throw e;
        }
    }

    /**
     * The present {@code checkpoints} that may have tables from before the purge. They hold deleted values,
     * and a start from one of them undoes the purge. Call it whenever {@link #reach} has returned true.
     */
    public synchronized Set<String> unpurged(Set<String> checkpoints) {
        Set<String> found = new TreeSet<>(checkpoints);
        if (older != null) {
            found.retainAll(older);
        } else if (last.isDone()) {
            older = Set.copyOf(checkpoints);
        }
        return found;
    }
}
