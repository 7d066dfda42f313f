package io.concordat.engine.internal.host.restore;

import io.concordat.batch.LogEntry;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.crypto.Verifier;
import io.concordat.engine.internal.execution.ChangeJudge;
import io.concordat.engine.internal.health.ConfirmedStates;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.snapshot.Fingerprint;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.protocol.LogStart;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the log of a stopped node shows without a state machine: its range, how much of it is known to be committed, and
 * whether a change has ended its epoch. It gets the entries in their order.
 */
public final class LogSurvey {
    private final EpochHistory history;
    private final ChangeJudge judge;
    private final StoredStates states;
    private final @Nullable LogStart start;
    private final long stored;
    private final long committed;
    private long last;
    private long clusterNanos;
    private long bytesToReplay;
    private @Nullable Configuration decided;

    public LogSurvey(Disk disk, StoredLog log, Verifier verifier) throws IOException {
        this.history = log.history();
        this.judge = new ChangeJudge(history, verifier);
        this.states = new StoredStates(disk, log);
        this.start = log.start();
        this.stored = states.upTo(Long.MAX_VALUE).map(Manifest::index).orElse(0L);
        this.last = Math.max(stored, log.knownCommitted());
        // PBFT appends only what is decided. Raft stores no commit index, but executes only what is committed.
        this.committed = history.roster().byzantine()
                        || history.roster().voters().size() == 1
                ? Long.MAX_VALUE
                : ConfirmedStates.read(disk).getOrDefault(history.group(), List.of()).stream()
                        .mapToLong(Fingerprint::index)
                        .reduce(Math.max(last, history.boundary(history.epoch()).index() + 1), Math::max);
    }

    /** Returns false for a void entry. */
    public boolean add(LogEntry entry) {
        if (decided != null) {
            return false;
        }
        last = Math.max(last, entry.index());
        bytesToReplay += entry.index() > stored ? entry.size() : 0;
        clusterNanos = Math.max(clusterNanos, entry.batch().proposedNanos());
        if (start != null && entry.index() >= start.snapshot().index()) {
            clusterNanos = Math.max(clusterNanos, start.snapshot().clusterNanos());
        }
        if (history.epochAt(entry.index()) == history.epoch()) {
            decided = judge.decisionIn(entry.batch(), clusterNanos);
        }
        return true;
    }

    public StoredStates states() {
        return states;
    }

    /** The first entry that the log still holds. */
    public long first() {
        return start == null ? 1 : start.boundary().index() + 1;
    }

    /** The last entry that is not void. */
    public long last() {
        return last;
    }

    /** Later entries may be committed too, but this node has no record of that. */
    public long committed() {
        return Math.min(committed, last);
    }

    /** The size of the entries after the newest stored state. */
    public long bytesToReplay() {
        return bytesToReplay;
    }

    /** The change that has ended the log's epoch, if there is one. */
    @Nullable
    Configuration decided() {
        return decided;
    }

    /** Throws unless a replay can end at {@code index}. */
    public void requireReach(long index) throws StorageException {
        if (index < states.earliest() || index > last) {
            throw new StorageException(
                    ErrorCode.USAGE,
                    Advice.with(
                            "index " + index + " is out of reach: this member has the states from index "
                                    + states.earliest() + " to " + last,
                            adviceFor(index)));
        }
    }

    private String adviceFor(long index) {
        if (index < states.earliest() && EarlierCluster.had(index, history)) {
            return "That index is from before a restore or a recovery. " + EarlierCluster.ADVICE;
        }
        return (index <= last && states.beginAfterRepair()
                        ? "Its earlier states may hold the damage that it has repaired since. "
                        : "")
                + "Choose an index in that range, or try another member or a backup.";
    }
}
