package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.apply.SlowQueries.Request;
import io.concordat.engine.internal.execution.readers.ReaderJob.End;
import io.concordat.engine.internal.order.intake.PendingReads.Read;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A client repeats its query until it has a result. This decides what readers do with those copies. Confined to the
 * applying loop.
 *
 * <ul>
 *   <li>A copy is skipped while the query runs, because one answer serves them all.
 *   <li>Once an ordered query is answered, every copy runs. The members may have begun at different slots, and if each
 *       went on skipping copies, their answers might never be equal.
 *   <li>A copy names the whole timeout again, so the deadline of the first one holds.
 * </ul>
 */
final class QueryCopies {
    /** Twice the ordered queries that a client has under way. A query that is forgotten counts as a new one. */
    private static final int KEPT = 256;

    private final Map<Request, History> running = new HashMap<>();
    /** The newest queries that may come again. */
    private final Map<Request, History> ended = new LinkedHashMap<>();

    private static final class History {
        final long endsAt;
        int runs;
        boolean skippedCopy;
        boolean answered;
        boolean foundNoReader;

        History(long endsAt) {
            this.endsAt = endsAt;
        }
    }

    boolean skips(Read copy) {
        History history = running.get(Request.of(copy));
        if (history == null || (copy.isOrdered() && history.answered)) {
            return false;
        }
        history.skippedCopy = true;
        return true;
    }

    boolean foundNoReader(Read copy) {
        History history = ended.get(Request.of(copy));
        return history != null && history.foundNoReader;
    }

    /** Returns when the caller stops waiting. */
    long begin(Read query) {
        History history = running.computeIfAbsent(
                Request.of(query),
                request -> Objects.requireNonNullElseGet(ended.remove(request), () -> new History(query.endsAt())));
        history.runs++;
        return history.endsAt;
    }

    void end(Read query, End how) {
        Request request = Request.of(query);
        History history = Objects.requireNonNull(running.get(request));
        history.answered |= how == End.DONE;
        history.foundNoReader |= how == End.UNABLE;
        if (--history.runs > 0) {
            return;
        }
        running.remove(request);
        if (history.skippedCopy || (how != End.DONE && how != End.SUPERSEDED)) {
            ended.put(request, history);
            if (ended.size() > KEPT) {
                ended.remove(ended.keySet().iterator().next());
            }
        }
    }
}
