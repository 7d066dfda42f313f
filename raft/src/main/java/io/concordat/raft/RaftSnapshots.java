package io.concordat.raft;

import io.concordat.config.Membership.Member;
import io.concordat.protocol.Effect;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.runtime.Invariant;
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
    private final RaftCore core;
    private final LogStart.Retention retention;
    private @Nullable SnapshotMark fetching;
    private @Nullable SnapshotMark swapping;
    private long keptAfter = Long.MAX_VALUE;

    RaftSnapshots(RaftCore core) {
        this.core = core;
        this.retention = new LogStart.Retention(core.config.trailingBytes());
        SnapshotMark start = core.log.snapshot();
        if (start != null) {
            retention.marked(start.id().position(), 0);
        }
    }

    void keepLogAfter(long index) {
        keptAfter = index;
    }

    /** Compacts the log: a snapshot of the state that was executed here is durable. */
    void taken(SnapshotMark mark) {
        RaftLog log = core.log;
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
        long needed = Math.min(keptAfter, core.role().neededAfter());
        LogTail boundary = retention.choose(log.boundary(), needed, log.appendedBytes());
        log.compact(boundary, mark);
        core.out.add(new Effect.Compact(boundary.index()));
    }

    /**
     * The leader offers what this log lacks. A repeated offer changes nothing. While a state waits for its log to be
     * synced, no other snapshot is accepted: the log must not change under that state. Nor while a durable store is
     * fetched: unlike chunks, nothing of it would count for the other snapshot.
     */
    void offered(int leader, SnapshotMark mark) {
        boolean fetchesStore = fetching != null && fetching.id().leastStoreBytes() > 0;
        if (swapping == null && !fetchesStore && !isSame(fetching, mark.id())) {
            fetching = mark;
            core.out.add(new Effect.InstallSnapshot(mark.id(), sources(leader, mark)));
        }
    }

    /** The leader has the snapshot; everyone who was a member at that time may have it. */
    private List<Integer> sources(int leader, SnapshotMark mark) {
        List<Integer> sources = new ArrayList<>();
        sources.add(leader);
        for (Member member : mark.membership().members()) {
            if (member.node() != core.self && member.node() != leader) {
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

    /** A snapshot was fetched whose state this replica has not executed. */
    void fetched(SnapshotMark mark) {
        if (!isSame(fetching, mark.id())) {
            return; // replaced by a later offer
        }
        fetching = null;
        LogTail position = mark.id().position();
        boolean held = core.log.terms.at(position.index()) == position.term();
        if (held || position.index() <= core.log.commit() || !(core.role() instanceof Follower)) {
            core.out.add(new Effect.AbandonInstall(mark.id()));
            return; // the entries arrived after all, or this replica may lead with its present log
        }
        long seq = core.log.restart(mark);
        core.installed(mark);
        retention.restarted(position, core.log.appendedBytes());
        swapping = mark;
        core.out.add(new Effect.SwapState(mark, seq));
        core.out.add(new Effect.Compact(position.index()));
    }

    /** The state machine is at the snapshot: this replica may acknowledge it. */
    void swapped(SnapshotId id) {
        if (isSame(swapping, id)) {
            swapping = null;
            if (core.role() instanceof Follower follower) {
                follower.installed(id.position());
            }
        }
    }

    void failed(SnapshotId id) {
        if (isSame(fetching, id)) {
            fetching = null;
            if (core.role() instanceof Follower follower) {
                follower.declineSnapshot(id.position());
            }
        }
    }

    /** At the end of every step: stops a transfer that is no longer needed, because the entries arrived. */
    void settle() {
        SnapshotMark wanted = fetching;
        if (wanted != null && wanted.index() <= core.log.commit()) {
            fetching = null;
            core.out.add(new Effect.AbandonInstall(wanted.id()));
        }
    }
}
