package io.concordat.raft;

import io.concordat.config.Membership.Member;
import io.concordat.pacing.internal.LargeStates;
import io.concordat.protocol.Effect;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.protocol.StepOutput;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Snapshots in place of log entries (paper §7). A snapshot of the own state compacts the log before it. A snapshot that
 * the leader offers, because its log no longer holds what this replica lacks, is fetched first; then one write replaces
 * the log, then the state is swapped, then the follower acknowledges.
 *
 * <p>An offered snapshot replaces the log only if the log neither holds the snapshot's position nor is committed up to
 * it: committed entries are never removed.
 */
final class RaftSnapshots {
    private final int self;
    private final RaftLog log;
    private final StepOutput out;
    private final LogStart.Retention retention;
    private @Nullable SnapshotMark fetching;
    private @Nullable SnapshotMark swapping;
    private long keptAfter = Long.MAX_VALUE;
    private @Nullable LogTail trimming;

    RaftSnapshots(int self, RaftLog log, RaftConfig config, StepOutput out) {
        this.self = self;
        this.log = log;
        this.out = out;
        this.retention = new LogStart.Retention(config.trailingBytes());
        SnapshotMark start = log.snapshot();
        if (start != null) {
            retention.marked(start.id().position(), 0);
        }
    }

    void keepLogAfter(long index) {
        keptAfter = index;
    }

    /**
     * Compacts the log: a snapshot of the state that was executed here is durable. Other members may still ask for the
     * entries after {@code neededAfter}.
     */
    void taken(SnapshotMark mark, long neededAfter) {
        SnapshotMark newest = log.snapshot();
        if (newest != null && mark.index() <= newest.index()) {
            return; // a later snapshot was installed while this one was written
        }
        Invariant.check(
                log.terms.at(mark.index()) == mark.id().term(),
                "a snapshot of entry %d of term %d, which the log does not hold",
                mark.index(),
                mark.id().term());
        retention.marked(mark, log.appendedBytes());
        long needed = Math.min(keptAfter, neededAfter);
        LogTail boundary = retention.choose(log.boundary(), needed, log.appendedBytes());
        log.compact(boundary, mark);
        out.add(new Effect.Compact(boundary.index()));
    }

    /** See {@link io.concordat.protocol.Protocol#trimLog}. */
    void trimSoon(LogTail earlier) {
        trimming = earlier;
    }

    /** If one write appended to the log and moved its beginning, the whole log would seem to be replaced. */
    boolean mayTrim() {
        return trimming != null && !out.movesTail();
    }

    void trim(long neededAfter) {
        LogTail earlier = trimming;
        SnapshotMark mark = log.snapshot();
        trimming = null;
        if (earlier == null || mark == null) {
            return;
        }
        long needed = Math.min(neededAfter, keptAfter);
        LogTail to = retention.trimmed(log.boundary(), needed, log.appendedBytes(), earlier);
        if (to.index() > log.boundary().index()) {
            log.compact(to, mark);
            out.add(new Effect.Compact(to.index()));
        }
    }

    /**
     * The leader offers what this log lacks. A repeated offer changes nothing. While a state waits for its log to be
     * synced, no other snapshot is accepted: the log must not change under that state. Nor while a large state is
     * fetched: under load, little of it would count for the other snapshot.
     */
    void offered(int leader, SnapshotMark mark) {
        boolean fetchesMuch = fetching != null
                && LargeStates.takesLongToFetch(
                        fetching.id().bytes(), fetching.id().leastStoreBytes());
        if (swapping == null && !fetchesMuch && !isSame(fetching, mark.id())) {
            fetching = mark;
            out.add(new Effect.InstallSnapshot(mark.id(), sources(leader, mark)));
        }
    }

    /** The leader has the snapshot; everyone who was a member at that time may have it. */
    private List<Integer> sources(int leader, SnapshotMark mark) {
        List<Integer> sources = new ArrayList<>();
        sources.add(leader);
        for (Member member : mark.membership().members()) {
            if (member.node() != self && member.node() != leader) {
                sources.add(member.node());
            }
        }
        return sources;
    }

    /** Whether {@code mark} has replaced the log already, and the state is about to follow. */
    boolean isSwapping(SnapshotMark mark) {
        return isSame(swapping, mark.id());
    }

    private static boolean isSame(@Nullable SnapshotMark mark, SnapshotId id) {
        return mark != null && mark.id().equals(id);
    }

    /** A follower has fetched a snapshot whose state it has not executed. Returns whether it has replaced the log. */
    boolean install(SnapshotMark mark) {
        if (!isSame(fetching, mark.id())) {
            return false; // replaced by a later offer
        }
        LogTail position = mark.id().position();
        boolean held = log.terms.at(position.index()) == position.term();
        if (held || position.index() <= log.commit()) {
            abandon(mark); // the entries arrived after all
            return false;
        }
        fetching = null;
        long seq = log.restart(mark);
        retention.restarted(position, log.appendedBytes());
        swapping = mark;
        out.add(new Effect.SwapState(mark, seq));
        out.add(new Effect.Compact(position.index()));
        return true;
    }

    /** If {@code mark} is the snapshot in transfer, it is no longer wanted. */
    void abandon(SnapshotMark mark) {
        if (isSame(fetching, mark.id())) {
            fetching = null;
            out.add(new Effect.AbandonInstall(mark.id()));
        }
    }

    /** The state machine is at the snapshot. Returns whether it is the one that has replaced the log. */
    boolean swapped(SnapshotId id) {
        boolean awaited = isSame(swapping, id);
        if (awaited) {
            swapping = null;
        }
        return awaited;
    }

    /** No member can supply the snapshot. Returns whether it is the one that is wanted. */
    boolean failed(SnapshotId id) {
        boolean awaited = isSame(fetching, id);
        if (awaited) {
            fetching = null;
        }
        return awaited;
    }

    /** At the end of every step: stops a transfer that is no longer needed, because the entries arrived. */
    void settle() {
        SnapshotMark wanted = fetching;
        if (wanted != null && wanted.index() <= log.commit()) {
            abandon(wanted);
        }
    }
}
