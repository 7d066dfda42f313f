package io.concordat.raft;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.Hash;
import io.concordat.config.Membership;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.ProtocolStart.TermRun;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.StepOutput;
import io.concordat.raft.RaftMessage.AppendEntries;
import io.concordat.raft.RaftMessage.Position;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log as the protocol sees it: where it begins and ends, the term of every entry, the newest entries, what is
 * durable and what is committed. Two logs that hold the same (index, term) are equal up to there (paper §5.3).
 */
final class RaftLog {
    final TermIndex terms;
    final EntryCache cache;
    /** They never change: a change of members ends the epoch, and this instance with it. */
    final Membership members;

    final WriteTracker writes;
    private final StepOutput out;
    private final long genesisEpoch;
    private final LogTail startTail;
    private LogTail boundary;
    private @Nullable SnapshotMark snapshot;
    private LogTail tail;
    private long lastProposedNanos;
    private long appendedBytes;
    private long stagedFrom = Long.MAX_VALUE;
    private long commit;

    RaftLog(ProtocolStart start, RaftConfig config, StepOutput out) {
        this.out = out;
        this.genesisEpoch = start.context().epoch();
        this.boundary = start.boundary();
        this.snapshot = start.snapshot();
        this.tail = start.tail();
        this.startTail = start.tail();
        this.terms = new TermIndex(boundary, tail.index(), start.terms());
        this.cache = new EntryCache(tail.index(), config.cacheBytes());
        this.members = start.members();
        this.writes = new WriteTracker(tail.index(), start.nextIoSeq());
        this.lastProposedNanos = start.lastProposedNanos();
        // Entry 1 is the configuration that every member wrote itself: committed by construction.
        this.commit = Math.max(Math.min(1, tail.index()), start.executed());
    }

    LogTail tail() {
        return tail;
    }

    /** The last entry that was removed by compaction; {@link LogTail#EMPTY} while the log is complete. */
    LogTail boundary() {
        return boundary;
    }

    /** The newest snapshot, at or after the boundary. */
    @Nullable
    SnapshotMark snapshot() {
        return snapshot;
    }

    /** Bytes appended since the start of this incarnation. */
    long appendedBytes() {
        return appendedBytes;
    }

    long lastIndex() {
        return tail.index();
    }

    long durable() {
        return writes.durable();
    }

    long lastProposedNanos() {
        return lastProposedNanos;
    }

    long commit() {
        return commit;
    }

    /** Moves the commit index forward; a smaller index changes nothing. */
    void commitTo(long index) {
        Invariant.check(index <= tail.index(), "commit %d beyond the last entry %d", index, tail.index());
        commit = Math.max(commit, index);
    }

    void append(LogEntry entry) {
        stagedFrom = Math.min(stagedFrom, entry.index());
        terms.append(entry.index(), entry.term());
        cache.append(entry, writes.durable());

        lastProposedNanos = entry.batch().proposedNanos();
        appendedBytes += entry.size();
        tail = new LogTail(entry.term(), entry.index(), entry.hash());
        out.write(RecordOp.Put.of(entry));
    }

    /** Whether a log that ends there is at least as complete as one that ends at {@code other} (paper §5.4.1). */
    static boolean isUpToDate(long lastTerm, long lastIndex, LogTail other) {
        return lastTerm != other.term() ? lastTerm > other.term() : lastIndex >= other.index();
    }

    static int bytes(List<LogEntry> entries) {
        int size = 0;
        for (LogEntry entry : entries) {
            size += entry.size();
        }
        return size;
    }

    /** Whether the log holds {@code previous}. An index outside the log is no match (figure 2, AppendEntries 2). */
    boolean matches(Position previous) {
        return terms.at(previous.index()) == previous.term();
    }

    /**
     * Appends the entries that the log does not hold yet. Only a real conflict truncates: an old message that overlaps
     * the log removes nothing (figure 2, AppendEntries 3 and 4).
     */
    void store(List<LogEntry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            if (terms.at(entry.index()) == entry.term()) {
                continue;
            }
            if (entry.index() <= tail.index()) {
                truncate(entry.index());
            }
            entries.subList(i, entries.size()).forEach(this::append);
            return;
        }
    }

    /** Removes everything from {@code from} on, because the leader's log differs there; an append must follow. */
    private void truncate(long from) {
        Invariant.check(from > commit, "truncation at %d, although %d is committed", from, commit);
        out.write(new RecordOp.Delete(RecordKind.BATCH, from, tail.index() + 1));
        stagedFrom = Math.min(stagedFrom, from);
        writes.overwrite(from);
        terms.truncate(from);
        cache.truncate(from);

        LogEntry last = cache.find(from - 1);
        Hash hash = from == boundary.index() + 1 ? boundary.hash() : last == null ? Hash.ZERO : last.hash();
        tail = new LogTail(terms.at(from - 1), from - 1, hash);
    }

    /**
     * What in {@code message} proves that its sender is Byzantine, or null: a second content for one (index, term), or
     * an entry that differs from a committed one (§5.4.3). Compares only with what is still in memory.
     */
    @Nullable
    String contradiction(AppendEntries message) {
        String found = matches(message.previous()) ? contradiction(message.previous()) : null;
        for (int i = 0; found == null && i < message.entries().size(); i++) {
            found = contradiction(Position.of(message.entries().get(i)));
        }
        return found;
    }

    @Nullable
    String contradiction(Position sent) {
        long term = terms.at(sent.index());
        if (term == TermIndex.UNKNOWN) {
            return null;
        }
        if (term == sent.term()) {
            Hash known = knownHash(sent.index());
            return known == null || known.equals(sent.hash())
                    ? null
                    : "sends another content of entry " + sent.index() + " of term " + sent.term();
        }
        return sent.index() <= commit ? "sends another entry " + sent.index() + " than the committed one" : null;
    }

    /**
     * Records {@code mark} as the newest snapshot and removes everything up to {@code to}, in one write: at no moment
     * does the disk hold a log without a beginning.
     */
    void compact(LogTail to, SnapshotMark mark) {
        Invariant.check(mark.index() <= commit, "a snapshot at %d marked, commit is %d", mark.index(), commit);
        Invariant.check(to.index() <= mark.index(), "compacted to %d for a snapshot at %d", to.index(), mark.index());
        out.write(new LogStart(to, members, genesisEpoch, mark).toRecord());
        if (to.index() > boundary.index()) {
            out.write(new RecordOp.Delete(RecordKind.BATCH, boundary.index() + 1, to.index() + 1));
            terms.compact(to);

            boundary = to;
        }
        snapshot = mark;
    }

    /**
     * Replaces the whole log, which ends before the snapshot or differs there, and returns the write that does so.
     * Nothing is durable until that write is done.
     */
    long restart(SnapshotMark mark) {
        Invariant.check(
                mark.index() > commit, "a snapshot at %d in place of a log committed up to %d", mark.index(), commit);
        LogTail position = mark.id().position();
        out.write(new LogStart(position, mark.membership(), genesisEpoch, mark).toRecord());
        long seq = out.write(new RecordOp.Delete(RecordKind.BATCH, boundary.index() + 1, Long.MAX_VALUE));
        out.tailMoves();
        stagedFrom = 1;
        writes.overwrite(1);
        terms.restart(position);
        cache.restart(position.index());

        lastProposedNanos = mark.clusterNanos();
        boundary = position;
        snapshot = mark;
        tail = position;
        commit = position.index();
        return seq;
    }

    /** The step's write starts now and has the number {@code seq}. */
    void issued(long seq, long now) {
        boolean entries = stagedFrom != Long.MAX_VALUE;
        writes.issue(seq, entries ? stagedFrom : 1, entries ? tail.index() : 0, now);
        stagedFrom = Long.MAX_VALUE;
    }

    /** The hash of the entry at {@code index} if it is still in memory; zero before the first entry. */
    @Nullable
    Hash knownHash(long index) {
        if (index == boundary.index()) {
            return boundary.hash();
        }
        if (index == tail.index()) {
            return tail.hash();
        }
        if (index == startTail.index() && terms.at(index) == startTail.term()) {
            return startTail.hash();
        }
        LogEntry entry = cache.find(index);
        return entry == null ? null : entry.hash();
    }

    /** Whether {@code entries}, read from disk, are exactly the entries of this log from {@code from} on. */
    boolean confirms(List<LogEntry> entries, long from) {
        long at = from;
        for (LogEntry entry : entries) {
            if (entry.index() != at || terms.at(at) != entry.term()) {
                return false;
            }
            at++;
        }
        return !entries.isEmpty();
    }

    /** The term of every entry, run-length coded: it grows with the number of leaders, not of entries. */
    static final class TermIndex {
        static final long UNKNOWN = -1;

        private final List<TermRun> runs;
        private LogTail boundary;
        private long last;

        /** {@code boundary}: the entry before the first one held. */
        TermIndex(LogTail boundary, long last, List<TermRun> runs) {
            this.boundary = boundary;
            this.last = last;
            this.runs = new ArrayList<>(runs);
        }

        /** The term at {@code index}, the boundary included; 0 before a complete log, {@link #UNKNOWN} outside. */
        long at(long index) {
            if (index == boundary.index()) {
                return boundary.term();
            }
            return index < boundary.index() || index > last
                    ? UNKNOWN
                    : runs.get(runOf(index)).term();
        }

        void append(long index, long term) {
            Invariant.check(index == last + 1, "entry %d appended after %d", index, last);
            long before = at(last);
            Invariant.check(term >= before, "term %d after term %d", term, before);
            if (runs.isEmpty() || term > before) {
                runs.add(new TermRun(index, term));
            }
            last = index;
        }

        void truncate(long from) {
            while (!runs.isEmpty() && runs.get(runs.size() - 1).firstIndex() >= from) {
                runs.remove(runs.size() - 1);
            }
            last = Math.min(last, from - 1);
        }

        /** Removes everything up to {@code to}, but keeps the term of that entry. */
        void compact(LogTail to) {
            while (runs.size() > 1 && runs.get(1).firstIndex() <= to.index() + 1) {
                runs.remove(0);
            }
            if (last == to.index()) {
                runs.clear();
            }
            boundary = to;
        }

        void restart(LogTail from) {
            runs.clear();
            boundary = from;
            last = from.index();
        }

        /**
         * The largest index up to {@code index} whose term is at most {@code term}. A follower answers with it and the
         * leader continues there, so that each probe skips a whole term. A result below the boundary means that only a
         * snapshot helps.
         */
        long lastWithTermAtMost(long index, long term) {
            long at = Math.min(index, last);
            while (at > boundary.index()) {
                TermRun run = runs.get(runOf(at));
                if (run.term() <= term) {
                    return at;
                }
                at = Math.max(boundary.index(), run.firstIndex() - 1);
            }
            return at < boundary.index() || boundary.term() <= term ? at : at - 1;
        }

        /** The number of runs. */
        int runs() {
            return runs.size();
        }

        private int runOf(long index) {
            int low = 0;
            int high = runs.size() - 1;
            while (low < high) {
                int middle = (low + high + 1) >>> 1;
                if (runs.get(middle).firstIndex() <= index) {
                    low = middle;
                } else {
                    high = middle - 1;
                }
            }
            return low;
        }
    }
}
