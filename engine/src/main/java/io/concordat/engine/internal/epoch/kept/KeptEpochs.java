package io.concordat.engine.internal.epoch.kept;

import io.concordat.batch.LogEntry;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.epoch.start.OpenedGroup;
import io.concordat.engine.internal.log.LogSizes;
import io.concordat.engine.internal.snapshot.SnapshotServer;
import io.concordat.pacing.internal.LargeStates;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Keeps the entries of ended epochs for members that would otherwise fetch a large store. Only their deletion is
 * postponed. They lie before the log's mark, so no start, protocol or tool depends on them, and they may be freed at
 * any time. They always continue into the log without a gap. Confined to the group's loop, unless a method says
 * otherwise.
 */
public final class KeptEpochs {
    private static final long NONE = Long.MAX_VALUE;
    private static final int SAMPLES_PER_BUDGET = 16;

    /** A member that executes missed epochs may restart, which must not cost it the store that it has fetched. */
    private static final long RESTART_NANOS = 600_000_000_000L;

    private final GroupStorage storage;
    private final LogSizes sizes;

    /** The highest index that each member has reported. A restarted member has the earlier entries in its own log. */
    private final Map<Integer, Long> positions = new TreeMap<>();

    /** The latest request of each member for entries. */
    private final Map<Integer, Request> requests = new TreeMap<>();

    /** A start forgets what other members need. Until they show it, that may be all entries. */
    private final Request atStart;

    /** The size of the log at the start if that has found ended epochs; else -1. */
    private final long inheritedBytes;

    /** The index after which the disk holds all entries. */
    private volatile long heldAfter;

    /** The index after which the log begins, according to its mark. */
    private volatile long logAfter;

    /** The first index of each deletion that has not been written yet. A purge must not take it for done. */
    private final NavigableSet<Long> beingDeleted = new ConcurrentSkipListSet<>();

    private long neededAfter;

    /** The last index of the ended epochs. */
    private long boundary;

    /** {@code boundary}: as it was at the time of the request. */
    private record Request(long after, long boundary, long at) {
        boolean isForEndedEpoch() {
            return after < boundary;
        }

        boolean hasExpired(long now) {
            return now - at > (isForEndedEpoch() ? RESTART_NANOS : SnapshotServer.PINNED_NANOS);
        }
    }

    KeptEpochs(GroupStorage storage, OpenedGroup opened) {
        this.storage = storage;
        this.sizes = opened.held().sizes();
        this.heldAfter = opened.held().after();
        this.logAfter = opened.log().boundary().index();
        this.atStart = new Request(heldAfter, 0, now());
        this.inheritedBytes = holdsAny() ? sizes.bytesAfter(heldAfter) : -1;
        this.neededAfter = holdsAny() ? heldAfter : NONE;
    }

    /** Any thread. */
    public void executed(LogEntry entry) {
        long store = storage.storeBytes();
        long perSample = store == 0 ? Long.MAX_VALUE : LargeStates.logWorthATransfer(store) / SAMPLES_PER_BUDGET;
        sizes.add(entry.index(), entry.size(), perSample);
    }

    public void reported(int member, long executed) {
        positions.merge(member, Math.max(executed, atStart.after()), Math::max);
        Request request = requests.get(member);
        if (request != null && request.isForEndedEpoch() && executed > request.boundary()) {
            requests.remove(member);
        }
    }

    public void asked(int member, long after) {
        if (after >= heldAfter) {
            requests.put(member, new Request(after, boundary, now()));
        }
    }

    /** Any thread. */
    public boolean holdsAny() {
        return heldAfter < logAfter;
    }

    /** The first kept entry; {@link Long#MAX_VALUE} for none. Any thread. */
    public long firstIndex() {
        long first = holdsAny() ? heldAfter + 1 : NONE;
        return Math.min(first, Objects.requireNonNullElse(beingDeleted.ceiling(0L), NONE));
    }

    /** The index after which a member in an ended epoch needs all entries; {@link Long#MAX_VALUE} for none. */
    public long neededAfter() {
        return neededAfter;
    }

    /**
     * The next write lets the log begin after {@code index}. Returns whether it must keep the earlier entries.
     *
     * @param endsEpoch whether that index ends an epoch, and the entries up to it are on the disk
     */
    public boolean logBeginsAfter(long index, boolean endsEpoch) {
        boolean keeps = endsEpoch && storage.hasLargeStore();
        if (!keeps) {
            deleted(index);
        }
        logAfter = index;
        return keeps;
    }

    private void deleted(long upTo) {
        heldAfter = upTo;
        sizes.forgetBefore(upTo);
    }

    /** Frees the epochs that no member needs within its budget. Call it regularly, but not while the log enters one. */
    public void review(EpochHistory entered) {
        Configuration charter = entered.configuration();
        boundary = entered.boundary(entered.epoch()).index();
        neededAfter = charter != null && heldAfter < boundary && storage.hasLargeStore()
                ? oldestNeed(entered.roster(), LogBudget.of(storage, charter.settings()))
                : NONE;
        // Whole epochs only, because a member that restarts asks for the entries of its epoch again.
        long upTo = neededAfter >= logAfter
                ? logAfter
                : entered.boundary(entered.epochAt(neededAfter + 1)).index();
        if (upTo > heldAfter) {
            long first = heldAfter + 1;
            beingDeleted.add(first);
            storage.writer.discard(storage.log, upTo, () -> beingDeleted.remove(first));
            deleted(upTo);
        }
    }

    private long oldestNeed(Roster roster, LogBudget budget) {
        long now = now();
        requests.values().removeIf(request -> request.hasExpired(now));
        long needed = NONE;
        for (ClusterMember member : roster.members()) {
            long position = positions.getOrDefault(member.node(), atStart.after());
            if (member.node() == storage.node.setup.self() || position > boundary) {
                continue;
            }
            Request request = requests.get(member.node());
            if (request != null) {
                needed = Math.min(needed, within(budget.forTransfer(), request.after()));
            }
            if (member.voter() && sizes.entriesAfter(position) <= LogBudget.MOST_ENTRIES) {
                needed = Math.min(needed, within(budget.forAbsentVoter(), position));
            }
            // Only a transfer explains why the last process has kept more than this member's absence allows.
            if (!atStart.hasExpired(now) && inheritedBytes >= (member.voter() ? budget.forAbsentVoter() : 0)) {
                needed = Math.min(needed, within(budget.forTransfer(), position));
            }
            needed = Math.min(needed, within(budget.forTransfer(), storage.snapshots.server.fetchedBy(member.node())));
        }
        return needed <= boundary ? needed : NONE;
    }

    private long within(long budgetBytes, long after) {
        return after >= heldAfter && sizes.bytesAfter(after) < budgetBytes ? after : NONE;
    }

    private long now() {
        return storage.node.setup.runtime().clock().monotonicNanos();
    }
}
