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
        MachineReader reader = openReader();
        began = readers.clock.monotonicNanos();
        answering = true;
        try {
            answer = reader.query(frozen, view, sender.clientKey(), sender.query());
        } catch (CancellationException e) {
            sender.abandoned(reader.lastCall());
            throw e;
        }
        if (answer.failure() != null) {
            discardReader();
        }
    }

    @Override
    public void read(long bytes) {
        long now = requireRunning();
        if (answering && !isLong && now - began >= LONG_NANOS && !becomesLong()) {
            end(End.DISPLACED);
            requireNotEnded();
        }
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
