package io.concordat.engine.internal.execution.readers;

import io.concordat.api.View;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.execution.MachineReader;
import io.concordat.engine.internal.execution.ReaderView;
import io.concordat.text.internal.Logs;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Work on a frozen view. It ends exactly once, and any thread may end it. From then on its reads throw and its result
 * is void, whatever the machine does with the exception; only its thread stays taken until the machine returns.
 */
public abstract class ReaderJob implements MeteredView.Meter {
    private static final Logger LOG = Logs.of(ReaderJob.class);
    /** Checks are counted instead of time, so that a pause of the whole process is not blamed on the machine. */
    private static final int CHECKS_UNTIL_NAMED = 6;

    public enum End {
        DONE,
        /** It has waited too long for a thread. */
        LATE,
        /** It has run past its deadline. */
        OVERDUE,
        /** It has turned out to be long, and enough long queries are running. */
        DISPLACED,
        /** It is long, and its client has had the same query ordered since. */
        SUPERSEDED,
        /** Its view was the oldest when the views kept too much heap. */
        EVICTED,
        /** The store has failed, or no reader opens. */
        UNABLE,
        CANCELLED
    }

    /** Whose share of the threads a job takes: that of a client key, or of a kind of work. It outlasts epochs. */
    record Owner(String group, Object within) {}

    final GroupReaders readers;
    final Owner owner;
    final ReaderView frozen;
    final View view;
    private final long endsAt;
    private volatile @Nullable End end;
    private volatile boolean progressed;
    private volatile @Nullable Thread thread;
    private @Nullable MachineReader reader; // under this

    // Confined to the pool's watch.
    private int stalledChecks;
    private boolean named;

    /** Takes over one use of {@code frozen}. */
    ReaderJob(GroupReaders readers, Object owner, ReaderView frozen, long endsAt) {
        this.readers = readers;
        this.owner = new Owner(readers.source.group(), owner);
        this.frozen = frozen;
        this.view = new MeteredView(frozen, this);
        this.endsAt = endsAt;
    }

    abstract void work();

    /** Called once, without a lock. */
    void ended(End how) {}

    final boolean hasOwnerOf(ReaderJob other) {
        return owner.equals(other.owner);
    }

    final boolean isInGroupOf(ReaderJob other) {
        return owner.group().equals(other.owner.group());
    }

    boolean isQuery() {
        return false;
    }

    /** Whether it counts among the few long jobs that may run at once. */
    boolean isLong() {
        return false;
    }

    /** Whether it will probably end sooner than another thread can wake. */
    boolean isQuick() {
        return false;
    }

    final void run() {
        thread = Thread.currentThread();
        try {
            requireRunning();
            work();
        } catch (Throwable e) {
            end(End.UNABLE);
        }
        end(End.DONE);
    }

    final MachineReader openReader() {
        MachineReader borrowed;
        synchronized (this) {
            requireNotEnded();
            borrowed = reader == null ? readers.borrow() : reader;
            reader = borrowed;
        }
        try {
            if (!borrowed.isOpen()) {
                borrowed.open(view);
            }
            return borrowed;
        } catch (MachineFailure e) {
            readers.source.cannotOpen(e);
            throw e;
        }
    }

    final synchronized void discardReader() {
        reader = null;
    }

    @Override
    public void read() {
        requireRunning();
    }

    @Override
    public final void storeFailed() {
        end(End.UNABLE);
    }

    /** Returns the time. */
    final long requireRunning() {
        if (!progressed) {
            progressed = true;
        }
        long now = readers.clock.monotonicNanos();
        endIfDue(now);
        requireNotEnded();
        return now;
    }

    final void requireNotEnded() {
        if (hasEnded()) {
            throw new CancellationException("this reader's result is not needed any more: " + end);
        }
    }

    void endIfDue(long now) {
        if (readers.isClosed()) {
            end(End.CANCELLED);
        } else if (now - endsAt >= 0) {
            end(End.OVERDUE);
        }
    }

    final boolean hasBegun() {
        return thread != null;
    }

    final boolean hasEnded() {
        return end != null;
    }

    final boolean hasEndedAs(End how) {
        return end == how;
    }

    /** Returns false if it had ended before. */
    final boolean end(End how) {
        synchronized (this) {
            if (hasEnded()) {
                return false;
            }
            if (reader != null && how == End.DONE) {
                readers.giveBack(reader);
            } else if (reader != null) {
                reader.cancel();
            }
            reader = null;
            end = how;
        }
        frozen.release();
        ended(how);
        return true;
    }

    /** Called every {@code periodNanos}, until its thread is free again. */
    final void watch(long periodNanos) {
        Thread running = thread;
        stalledChecks = running == null || (progressed && !hasEnded()) ? 0 : stalledChecks + 1;
        progressed = false;
        if (running != null && stalledChecks >= CHECKS_UNTIL_NAMED && !named) {
            named = true;
            Throwable stack = new Throwable("stack of thread " + running.getName());
            stack.setStackTrace(running.getStackTrace());
            LOG.warn(
                    "group {}: a reader has hung in {} for {} s, on thread {}. Commands continue, but other readers"
                            + " lack that thread. A state machine must not wait or do I/O.",
                    owner.group(),
                    isQuery() ? "a query" : "a rehearsal",
                    stalledChecks * periodNanos / 1_000_000_000,
                    running.getName(),
                    stack);
        }
        endIfDue(readers.clock.monotonicNanos());
    }
}
