package io.concordat.node.internal.restore;

import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.host.restore.EarlierCluster;
import io.concordat.engine.internal.log.LogPositions;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.storage.internal.history.EntryFile;
import io.concordat.storage.internal.history.GroupHistory;
import io.concordat.storage.internal.history.HistorySpan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The history of a group, followed by its log if that can be read. Unlike a log it may have gaps, which a listing
 * passes over and a replay refuses. Not thread-safe.
 */
public final class HistoryLog extends StoredLog {
    private static final String COMBINE = " To combine two members' histories, copy this member's directory, and add"
            + " the other's files to data/history in the copy under unused numbers, such as 1-900000000007 for"
            + " 1-000000000007. Then inspect the copy.";

    private final GroupHistory kept;
    private final boolean hasLog;

    /** The last entry that comes from the history. */
    private final long boundary;

    /** The entries up to this one may come from a log that was replaced by an older copy. */
    private final long doubted;

    private final long logEnd;

    private Predicate<EntryFile> listed = file -> false;
    private HistorySpan replayed = HistorySpan.EMPTY;
    private LogTail replayedAfter = LogTail.EMPTY;

    /** {@code hasLog}: whether {@code logs} has one of the group. */
    HistoryLog(MemberLogs logs, GroupHistory kept, EpochHistory epochs, boolean hasLog) throws StorageException {
        super(logs.disk(), logs.node(), epochs);
        LogStart start = start();
        this.kept = kept;
        this.hasLog = hasLog;
        this.boundary =
                !hasLog ? kept.last() : start == null ? 0 : start.boundary().index();
        this.doubted = kept.lastDoubted(
                boundary, hasLog && start != null ? start.boundary().hash() : null);
        this.logEnd = hasLog ? new LogPositions(logs.disk().store(), epochs.group()).end() : boundary;
    }

    /** Lets {@link #each} read the files that may have such requests. It reads no others, unless they are replayed. */
    public void select(long from, long to, Instant since, Instant before) {
        listed = file -> file.indexes().overlaps(from, to)
                && !file.proposed().isEmpty()
                && !Instant.ofEpochMilli(file.proposed().last()).isBefore(since)
                && Instant.ofEpochMilli(file.proposed().first()).isBefore(before);
    }

    /** Lets {@link #each} deliver all entries from {@code after} up to {@code last}, or fail. */
    public void replay(LogTail after, long last) throws StorageException {
        replayedAfter = after;
        replayed = new HistorySpan(after.index() + 1, last);
        if (replayed.overlaps(0, first() - 1)) {
            throw new StorageException(
                    ErrorCode.USAGE,
                    Advice.with(
                            "the history lacks entry " + replayed.first() + ": it begins at entry " + first(),
                            "Pass --base with a backup from index " + (first() - 1)
                                    + " or later, or try another member." + adviceOnEarlierCluster(replayed.first())));
        }
        if (replayed.overlaps(0, doubted)) {
            throw cannotReplay(describeDoubt(), doubted, "");
        }
        requireNoGap();
    }

    public boolean mayBeUndone(long index) {
        return index <= doubted;
    }

    private String describeDoubt() {
        return "the history mixes two logs, as after an older copy of the cluster was put back. Up to entry " + doubted
                + " it may hold undone commands, and have a gap in place of the real ones";
    }

    private void requireNoGap() throws StorageException {
        for (HistorySpan gap : gaps()) {
            if (replayed.overlaps(gap.first(), gap.last())) {
                throw cannotReplay(
                        "the history lacks the entries " + gap.first() + " to " + gap.last(), gap.last(), COMBINE);
            }
        }
    }

    private static StorageException cannotReplay(String why, long index, String moreAdvice) {
        return new StorageException(
                ErrorCode.STORAGE_FAILED,
                Advice.with(
                        why,
                        "Pass --base with a backup from index " + index + " or later, or try another member."
                                + moreAdvice));
    }

    @Override
    public void each(Entries entries) throws StorageException {
        Entries linked = new Entries() {
            private Hash previous = replayedAfter.hash();

            @Override
            public void next(LogEntry entry) throws StorageException {
                if (replayed.overlaps(entry.index(), entry.index())) {
                    requireLink(previous, entry);
                    previous = entry.hash();
                }
                entries.next(entry);
            }
        };
        kept.each(listed.or(file -> file.indexes().overlaps(replayed.first(), replayed.last())), boundary, linked);
        requireNoGap();
        super.each(linked);
    }

    private void requireLink(Hash previous, LogEntry entry) throws StorageException {
        GroupContext context = history().context(history().epochAt(entry.index()));
        if (!LogChain.link(previous, entry.term(), entry.batch().digest(context))
                .equals(entry.hash())) {
            requireNoGap();
            throw cannotReplay("entry " + entry.index() + " does not continue the state before it", entry.index(), "");
        }
    }

    @Override
    public @Nullable Configuration configuration(long epoch) throws StorageException {
        Configuration stored = super.configuration(epoch);
        return stored == null ? kept.charter(epoch) : stored;
    }

    @Override
    public long knownCommitted() {
        return boundary;
    }

    /** The position before the first entry that the group has ever had. */
    public LogTail origin() {
        return history().boundary(history().since());
    }

    public boolean hasLog() {
        return hasLog;
    }

    /** The first entry of the history, or else of the log. */
    private long first() {
        return Math.min(kept.first(), boundary + 1);
    }

    private List<HistorySpan> gaps() {
        return kept.gaps(boundary);
    }

    /** A note for each gap or doubt. Damage within a file is known once {@link #each} has read it. */
    public List<String> describeFlaws() {
        List<String> flaws = new ArrayList<>();
        for (HistorySpan gap : gaps()) {
            flaws.add("the history has a gap: it lacks the entries " + gap.first() + " to " + gap.last() + ".");
        }
        if (doubted > 0) {
            flaws.add(describeDoubt() + ". Those commands are marked maybe-undone.");
        }
        if (kept.last() > logEnd) {
            flaws.add("the history goes beyond the log, as after a crash or when an older copy was put back. Its"
                    + " entries after " + logEnd + " are not read.");
        }
        return flaws;
    }

    /** A sentence on what the history itself holds. */
    public String describeRange() {
        if (kept.last() == 0) {
            return "this member has no history of it. The setting log.history keeps one.";
        }
        HistorySpan times = kept.proposed();
        return "the history holds the entries " + kept.first() + " to " + kept.last()
                + (times.isEmpty()
                        ? ""
                        : ", from " + Instant.ofEpochMilli(times.first()) + " to " + Instant.ofEpochMilli(times.last()))
                + (first() > origin().index() + 1 ? ". Earlier entries are not kept." : ".")
                + adviceOnEarlierCluster(origin().index() + 1);
    }

    private String adviceOnEarlierCluster(long index) {
        return EarlierCluster.had(index, history())
                ? " This cluster began with a restore or a recovery. " + EarlierCluster.ADVICE
                : "";
    }
}
