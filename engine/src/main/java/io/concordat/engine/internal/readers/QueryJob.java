package io.concordat.engine.internal.readers;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.MachineReader;
import io.concordat.engine.internal.execution.ReaderAnswer;
import io.concordat.engine.internal.execution.ReaderView;
import io.concordat.engine.internal.usage.TimedCall;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * One query on a reader. Nothing tells a long query from a short one beforehand, so one that turns out to be long needs
 * a permit of its client. Without one it gives up its thread, and begins again when a permit is free.
 */
public final class QueryJob extends ReaderJob {
    public static final long LONG_NANOS = 100_000_000;

    /** What a job needs of the query's sender. Any thread. */
    public interface Sender {
        Bytes clientKey();

        Bytes query();

        /** Whether it is too late to begin. */
        boolean isLate(long now);

        /** When nobody waits for the answer any more. */
        long endsAt();

        boolean expectsQuickAnswer();

        /** Never called after the job has ended. */
        boolean takeLongPermit();

        /** {@code answer} is null unless the job is {@link End#DONE}. */
        void ended(End how, @Nullable ReaderAnswer answer, long nanos);

        /** The machine has returned after the end of the job. */
        void abandoned(TimedCall call);
    }

    private final Sender sender;
    private volatile long began;
    private volatile boolean answering;
    private volatile boolean isLong;
    private volatile @Nullable Long halfLongAt;
    private volatile boolean displaced;
    private @Nullable ReaderAnswer answer;

    /** Takes over one use of {@code frozen}. */
    public QueryJob(GroupReaders readers, ReaderView frozen, Sender sender) {
        super(readers, sender.clientKey(), frozen, sender.endsAt());
        this.sender = sender;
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
        if (!answering && sender.isLate(now)) {
            end(End.LATE);
        }
        super.endIfDue(now);
    }

    @Override
    void work() {
        MachineReader reader = openInTime();
        began = readers.clock.monotonicNanos();
        answering = true;
        try {
            answer = reader.query(frozen, view, sender.clientKey(), sender.query());
        } catch (CancellationException e) {
            // A displaced query has not failed, and counts when it runs again.
            if (!displaced) {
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
    public void read(long bytes) {
        long now = requireRunning();
        if (answering && !isLong && hasRunLong(now) && !becomesLong()) {
            displaced = true;
            end(End.DISPLACED);
            requireNotEnded();
        }
    }

    /** The time passes in two halves with a read between them, so one pause of the JVM or the disk is not enough. */
    private boolean hasRunLong(long now) {
        Long half = halfLongAt;
        if (half == null && now - began >= LONG_NANOS / 2) {
            halfLongAt = now;
        }
        return half != null && now - half >= LONG_NANOS / 2;
    }

    private synchronized boolean becomesLong() {
        isLong = !hasEnded() && sender.takeLongPermit();
        return isLong;
    }

    @Override
    void ended(End how) {
        sender.ended(how, how == End.DONE ? answer : null, answering ? readers.clock.monotonicNanos() - began : 0);
    }
}
