package io.concordat.raft;

import io.concordat.batch.LogEntry;
import io.concordat.protocol.Effect;
import io.concordat.protocol.StepOutput;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Submits entries that are both committed and durable here for execution: in order, from memory or from disk, and a
 * bounded amount at once.
 */
final class ApplyCursor {
    private record Running(long last, int bytes) {}

    private final RaftLog log;
    private final RaftConfig config;
    private final StepOutput out;
    private final ArrayDeque<Running> running = new ArrayDeque<>();
    private long submitted;
    private long bytesRunning;
    private long readToken;
    private long applied;

    /** A commit index that has yet to be executed, and since when. */
    private long goal;

    private long goalAt;

    ApplyCursor(RaftLog log, RaftConfig config, StepOutput out, long executed) {
        this.log = log;
        this.config = config;
        this.out = out;
        this.submitted = executed;
        this.applied = executed;
    }

    void applied(long index) {
        Invariant.check(index <= submitted, "applied %d, but only %d was submitted", index, submitted);
        applied = Math.max(applied, index);
        while (!running.isEmpty() && running.getFirst().last() <= index) {
            bytesRunning -= running.removeFirst().bytes();
        }
    }

    /** Whether a committed entry has waited for its execution for more than {@code nanos}. Ask regularly. */
    boolean lags(long nanos, long now) {
        if (applied >= goal) {
            goal = log.commit();
            goalAt = now;
        }
        return now - goalAt > nanos;
    }

    /** The last entry that was submitted, or that is part of an installed snapshot. */
    long submitted() {
        return submitted;
    }

    /** The state of a snapshot replaces everything up to {@code index}. */
    void restart(long index) {
        Invariant.check(index > submitted, "a snapshot at %d, although %d was submitted", index, submitted);
        submitted = index;
        running.clear();
        bytesRunning = 0;
    }

    /** Submits what is ready. Reads entries that are no longer in memory from disk, under {@code token}. */
    void advance(long token) {
        long ready = Math.min(log.commit(), log.durable());
        while (readToken == 0 && submitted < ready && bytesRunning < config.applyBytes()) {
            List<LogEntry> entries = log.cache.range(submitted + 1, ready, config.appendBytes());
            if (entries == null) {
                readToken = token;
                out.add(new Effect.ReadLog(token, submitted + 1, ready, config.appendBytes()));
                return;
            }
            submit(entries);
        }
    }

    /** Whether {@code token} names a read of this cursor; the rest of a short answer is read again. */
    boolean read(long token, List<LogEntry> entries) {
        if (token != readToken) {
            return false;
        }
        readToken = 0;
        if (log.confirms(entries, submitted + 1)) {
            submit(entries);
        }
        return true;
    }

    private void submit(List<LogEntry> entries) {
        int bytes = RaftLog.bytes(entries);
        submitted = entries.get(entries.size() - 1).index();
        Invariant.check(submitted <= log.commit(), "entry %d executed, commit is %d", submitted, log.commit());
        running.addLast(new Running(submitted, bytes));
        bytesRunning += bytes;
        out.add(new Effect.Apply(List.copyOf(entries)));
    }
}
