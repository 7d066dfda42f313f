package io.concordat.engine.internal.epoch.kept;

import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.epoch.start.OpenedGroup;
import io.concordat.engine.internal.handover.EntrySnapshot;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotServer;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.TransferQueue;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Serves the snapshots of a group and removes the old ones, over all epochs. Confined to the group's loop. */
public final class KeptSnapshots {
    private static final Logger LOG = Logs.of(KeptSnapshots.class);

    public final SnapshotStore store;
    public final SnapshotServer server;
    public final RecentMarks marks;
    private final Executor pool;
    private volatile @Nullable SnapshotId forRepair;
    private final Loop loop;
    private final KeyValueStore log;
    private final boolean startsWithMany;
    private LogState latest;
    private boolean awaitsPins;

    private record LogState(long marked, long synced, EpochHistory entered) {}

    public KeptSnapshots(
            HostSetup setup,
            OpenedGroup opened,
            Loop loop,
            SnapshotServer.Sender sender,
            IntFunction<TransferQueue> transfers) {
        HostRuntime runtime = setup.runtime();
        SnapshotMark marked = opened.log().snapshot();
        this.store = opened.store();
        this.pool = runtime.pool();
        this.server = new SnapshotServer(store, pool, runtime.clock(), sender, transfers);
        this.loop = loop;
        this.log = setup.disk().store();
        this.startsWithMany = store.manifests().size() > 2;
        this.latest = new LogState(marked == null ? 0 : marked.index(), 0, opened.known());
        this.marks = new RecentMarks(latest.marked());
        if (marked != null) {
            // The last process may have ended before it had freed everything.
            reclaim(0);
        }
    }

    /**
     * The log is synced up to write {@code synced}, and marks the snapshot at {@code marked}. Frees what it no longer
     * needs: some snapshots now, and the others when the end of the log cannot be lost any more.
     */
    public void prune(long marked, long synced, EpochHistory entered) {
        latest = new LogState(marked, synced, entered);
        removeOld(latest);
        reclaim(synced);
    }

    /** See {@link SnapshotServer#reported}. */
    public void reported(int member, long executed) {
        if (server.reported(member, executed, latest.marked()) && awaitsPins) {
            removeUnpinned();
        }
    }

    /** Keeps the snapshot that a repair is about to load; null when the repair has ended. */
    public void keepForRepair(@Nullable SnapshotId id) {
        forRepair = id;
    }

    /** Removes a snapshot that the log will never mark, in the background. */
    public void removeUnmarked(Manifest useless) {
        pool.execute(() -> {
            try {
                store.remove(useless);
            } catch (IOException e) {
                LOG.warn("an old snapshot could not be removed: {}", e.getMessage());
            }
        });
    }

    private void reclaim(long synced) {
        log.reclaim(() -> loop.execute(() -> {
            marks.settled(synced);
            // At a start, the files of a damaged snapshot stay for the operator unless there is more to remove.
            if (synced > 0 || startsWithMany) {
                removeOld(latest);
            }
        }));
    }

    /** Otherwise an idle group would keep the snapshot of a finished backup, with the values that were erased since. */
    private void removeAfterPins() {
        if (!awaitsPins) {
            awaitsPins = true;
            loop.schedule(SnapshotServer.PINNED_NANOS + 1, () -> {
                awaitsPins = false;
                removeUnpinned();
            });
        }
    }

    private void removeUnpinned() {
        if (!store.checkpoints().stopped()) {
            removeOld(latest);
        }
    }

    private void removeOld(LogState state) {
        long oldest = marks.oldest(state.synced());
        Set<SnapshotId> pinned = server.pinned();
        if (!pinned.isEmpty()) {
            removeAfterPins();
        }
        EpochHistory history = state.entered();
        pool.execute(() -> {
            server.closeIdleStreams();
            Optional.ofNullable(forRepair).ifPresent(pinned::add);
            Manifest base = store.base(history.boundary(history.epoch()));
            // Members that have missed the handover may need it.
            if (base != null && !EntrySnapshot.mayBeLater(history)) {
                pinned.add(base.id());
            }
            try {
                store.pruneBefore(state.marked(), oldest, pinned);
            } catch (IOException e) {
                // The files only take space; the next compaction tries again.
                LOG.warn("old snapshots could not be removed: {}", e.getMessage());
            }
        });
    }
}
