package io.concordat.engine.internal.execution.readers;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.MachineReader;
import io.concordat.engine.internal.execution.ReaderAnswer;
import io.concordat.engine.internal.execution.ReaderView;
import io.concordat.engine.internal.execution.usage.TimedCall;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * One run of a query on a reader. Long queries must leave threads for short ones, but nothing tells
 * them apart beforehand. So a query that turns out to be one long query too many is <em>displaced</em>: it gives up its
 * thread, and another job waits to run it again on the same view.
 */
public final class QueryJob extends ReaderJob {
    /** By the clock. A client's 16 threads may share two cores, and then 20 ms of work take 160 ms. */
    private static final long LONG_NANOS = 200_000_000;

    private enum Phase {
        /** It waits for a thread, or its reader opens. */
        WAITING,
        /** As {@link #WAITING}, after the query was displaced. */
        WAITING_AS_LONG,
        SHORT,
        /** The time passes in two halves with a read between them, so that one pause makes no query long. */
        HALF_LONG,
        LONG
    }

    /** What a job needs of the query's sender. Any thread. */
    public interface Sender {
        Bytes clientKey();

        Bytes query();

        /** Whether it is too late to begin. */
        boolean isLate(long now);

        /** The machine is about to get the query. */
        void begins();

        /** When nobody waits for the answer any more. */
        long endsAt();

        boolean expectsQuickAnswer();

        /** Null while the answer is still wanted. */
        @Nullable
        End reasonToEnd(boolean isLong);

        /** Called once for each query. {@code answer} is null unless the job is {@link End#DONE}. */
        void ended(End how, @Nullable ReaderAnswer answer, long nanos);

        /** The machine has returned after the end of the job. */
        void abandoned(TimedCall call);
    }

    private final ReaderPool pool;
    private final Sender sender;
    private volatile Phase phase = Phase.WAITING;
    private volatile long began;
    private volatile long phaseBegan;
    private @Nullable ReaderAnswer answer;

    /** Takes over one use of {@code frozen}. */
    public QueryJob(ReaderPool pool, GroupReaders readers, ReaderView frozen, Sender sender) {
        super(readers, sender.clientKey(), frozen, sender.endsAt());
        this.pool = pool;
        this.sender = sender;
    }

    private boolean isWaiting() {
        return phase == Phase.WAITING || phase == Phase.WAITING_AS_LONG;
    }

    @Override
    boolean isLong() {
        return phase == Phase.WAITING_AS_LONG || phase == Phase.LONG;
    }

    private void enter(Phase next, long now) {
        phaseBegan = now;
        phase = next;
    }

    @Override
    boolean isQuery() {
        return true;
    }

    @Override
    boolean isQuick() {
        return sender.expectsQuickAnswer();
    }

    @Override
    void endIfDue(long now) {
        End reason = sender.reasonToEnd(isLong());
        if (reason != null) {
            end(reason);
        } else if (isWaiting() && sender.isLate(now)) {
            end(End.LATE);
        }
        super.endIfDue(now);
    }

    @Override
    void work() {
        MachineReader reader = openInTime();
        sender.begins();
        began = readers.clock.monotonicNanos();
        enter(isLong() ? Phase.LONG : Phase.SHORT, began);
        try {
            answer = reader.query(frozen, view, sender.clientKey(), sender.query());
        } catch (CancellationException e) {
            // These have not failed, and count when they run again.
            if (!hasEndedAs(End.DISPLACED) && !hasEndedAs(End.SUPERSEDED)) {
                sender.abandoned(reader.lastCall());
            }
            throw e;
        }
        if (answer.failure() != null) {
            discardReader();
        }
    }

    /** The sender of a late query is told only of an overload, so the log must name a slow {@code open}. */
    private MachineReader openInTime() {
        long before = readers.clock.monotonicNanos();
        try {
            return openReader();
        } catch (CancellationException e) {
            long now = readers.clock.monotonicNanos();
            if (sender.isLate(now) && now - before >= LONG_NANOS) {
                readers.source.opensTooSlowly();
            }
            throw e;
        }
    }

    @Override
    public void read() {
        long now = requireRunning();
        Phase present = phase;
        if (now - phaseBegan < LONG_NANOS / 2) {
            return;
        }
        if (present == Phase.SHORT) {
            enter(Phase.HALF_LONG, now);
        } else if (present == Phase.HALF_LONG && !pool.admitAsLong(this, () -> enter(Phase.LONG, now))) {
            displace();
            requireNotEnded();
        }
    }

    private void displace() {
        boolean retained = frozen.retain();
        if (end(End.DISPLACED)) {
            QueryJob again = new QueryJob(pool, readers, frozen, sender);
            again.phase = Phase.WAITING_AS_LONG;
            pool.submit(List.of(again));
        } else if (retained) {
            frozen.release();
        }
    }

    @Override
    void ended(End how) {
        if (how != End.DISPLACED) {
            sender.ended(
                    how, how == End.DONE ? answer : null, isWaiting() ? 0 : readers.clock.monotonicNanos() - began);
        }
    }
}
