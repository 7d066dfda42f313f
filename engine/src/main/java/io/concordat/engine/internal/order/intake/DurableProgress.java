package io.concordat.engine.internal.order.intake;

import io.concordat.batch.LogEntry;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How far the log is appended, durable and handed to the state machine, and what waits for a sync. Confined to the
 * loop.
 *
 * <p>An index is durable when its <em>last</em> write is synced: an earlier write may have held an entry that was
 * replaced since.
 */
public final class DurableProgress {
    private final boolean executesAhead;
    private final Deque<Pending> pending = new ArrayDeque<>();
    private final Deque<Long> proposals = new ArrayDeque<>();
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private long appended;
    private long applying;
    private LogTail handed;
    private long submitted;
    private long submittedAtTick;
    private long synced;

    /** A write in flight, and the lowest index whose entry it puts or removes. */
    private record Pending(long ioSeq, long lowestTouched) {}

    private record Waiting(long ioSeq, Runnable then) {}

    /** {@code executesAhead}: appended entries are committed, and may be executed before they are durable here. */
    public DurableProgress(long appended, LogTail applied, boolean executesAhead) {
        this.executesAhead = executesAhead;
        this.appended = appended;
        this.applying = applied.index();
        this.handed = applied;
    }

    public void submitted(LogWrite write) {
        Invariant.check(write.ioSeq() > submitted, "write %d follows write %d", write.ioSeq(), submitted);
        submitted = write.ioSeq();
        long lowest = Long.MAX_VALUE;
        boolean moved = false;
        for (RecordOp op : write.ops()) {
            moved |= movesStart(op);
        }
        for (RecordOp op : write.ops()) {
            if (op instanceof RecordOp.Put put && put.key().kind() == RecordKind.BATCH) {
                lowest = Math.min(lowest, put.key().index());
            } else if (op instanceof RecordOp.Delete delete
                    && delete.kind() == RecordKind.BATCH
                    && delete.toExclusive() > appended
                    && !moved) {
                lowest = Math.min(lowest, delete.from());
            }
        }
        if (moved && write.tail() != null) {
            // A snapshot replaces the log: until that is synced, nothing beyond what is executed counts as durable.
            lowest = applying + 1;
        }
        Invariant.check(lowest > applying, "a write touches entry %d, %d is executed already", lowest, applying);
        if (write.tail() != null) {
            appended = write.tail().index();
        }
        pending.addLast(new Pending(write.ioSeq(), lowest));
    }

    /** Whether the log has a new beginning from this write on; the entries before it are in a snapshot. */
    public static boolean movesStart(RecordOp op) {
        return op instanceof RecordOp.Put put && put.key().kind() == RecordKind.SNAPSHOT_MARK;
    }

    /** Write {@code ioSeq} contains a proposal; 0 if that wrote nothing. */
    void proposed(long ioSeq) {
        if (ioSeq != 0) {
            proposals.addLast(ioSeq);
        }
    }

    /** How many writes of proposals are not synced yet. */
    int unsyncedProposals() {
        return proposals.size();
    }

    /** Runs {@code then} once write {@code ioSeq} is synced and all earlier tasks have run. */
    public void after(long ioSeq, Runnable then) {
        if (ioSeq <= synced && waiting.isEmpty()) {
            then.run();
        } else {
            waiting.addLast(new Waiting(ioSeq, then));
        }
    }

    /** This write and all before it are synced. */
    public void written(long ioSeq) {
        synced = Math.max(synced, ioSeq);
        while (!pending.isEmpty() && pending.peekFirst().ioSeq() <= ioSeq) {
            pending.removeFirst();
        }
        while (!proposals.isEmpty() && proposals.peekFirst() <= ioSeq) {
            proposals.removeFirst();
        }
        while (!waiting.isEmpty() && waiting.peekFirst().ioSeq() <= synced) {
            waiting.removeFirst().then().run();
        }
    }

    /**
     * At each tick: whether a write is unsynced that was already submitted at the last tick. Under load the next write
     * comes sooner than that, and takes a deferrable one along.
     */
    public boolean overdueAtTick() {
        boolean overdue = synced < submittedAtTick;
        submittedAtTick = submitted;
        return overdue;
    }

    /** The last synced write. */
    public long synced() {
        return synced;
    }

    /** The last entry that no crash can take back. */
    public long durable() {
        long durable = appended;
        for (Pending write : pending) {
            durable = Math.min(durable, write.lowestTouched() - 1);
        }
        return durable;
    }

    /** Runs {@code then} once everything that was submitted so far is synced. */
    public void afterAll(Runnable then) {
        after(submitted, then);
    }

    /** The last entry that was handed to the state machine. */
    public LogTail handed() {
        return handed;
    }

    /** The state is replaced by that of a snapshot at {@code position}. */
    public void swapped(LogTail position) {
        long index = position.index();
        handed = position;
        Invariant.check(index > applying, "a snapshot at %d replaces a state at %d", index, applying);
        applying = index;
        Invariant.check(index <= durable(), "a snapshot at %d is swapped in, durable is %d", index, durable());
    }

    /** Entries go to the state machine in order, once, and only when no crash can take them back. */
    public void applying(Iterable<LogEntry> entries) {
        for (LogEntry entry : entries) {
            Invariant.check(entry.index() == applying + 1, "entry %d executed after %d", entry.index(), applying);
            applying = entry.index();
            handed = new LogTail(entry.term(), entry.index(), entry.hash());
        }
        long safe = executesAhead ? appended : durable();
        Invariant.check(applying <= safe, "entry %d executed, durable is %d", applying, safe);
    }
}
