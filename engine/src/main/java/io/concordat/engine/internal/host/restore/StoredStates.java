package io.concordat.engine.internal.host.restore;

import io.concordat.api.View;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.snapshot.DamagedSnapshotException;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.LoadedSnapshot.SnapshotStart;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.error.internal.Advice;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The snapshots and the saved state that the log of a stopped node continues. A replay begins at one of them. */
public final class StoredStates {
    private final SnapshotStore store;
    private final LogTail boundary;
    private final List<Manifest> newestFirst = new ArrayList<>();
    /** They may hold a state that has differed from that of a quorum. */
    private final List<Manifest> doubtful;
    /** Whether the member would still be outvoted after a start. Then it has nothing better than doubtful states. */
    private final boolean outvoted;

    /** For readers without the state machine, and so without its durable store. */
    public StoredStates(Disk disk, StoredLog log) throws IOException {
        this(disk, SnapshotStore.open(disk.snapshots(log.history().group())), log);
    }

    StoredStates(Disk disk, SnapshotStore store, StoredLog log) throws IOException {
        LogStart start = log.start();
        this.store = store;
        this.boundary = start == null ? LogTail.EMPTY : start.boundary();
        // The base may not be marked yet. With it, no code of an earlier epoch is needed.
        Manifest base = store.base(log.history().boundary(log.history().epoch()));
        for (Manifest manifest : store.manifests()) {
            if ((manifest.equals(base) && manifest.index() >= boundary.index())
                    || (start != null
                            && manifest.index() <= start.snapshot().index()
                            && SnapshotStart.leadsOn(boundary, start.snapshot(), manifest, log::hash))) {
                newestFirst.add(manifest);
            }
        }
        Manifest saved = store.saved();
        if (saved != null
                && saved.index() > boundary.index()
                && log.hash(saved.index()).equals(saved.hash())) {
            newestFirst.add(saved);
        }
        newestFirst.sort(Comparator.comparingLong(Manifest::index).reversed());
        int group = log.history().group();
        this.outvoted = StateStanding.wasOutvoted(
                disk, group, start == null ? 0 : start.snapshot().index());
        this.doubtful = newestFirst.stream()
                .filter(each -> StateStanding.wasOutvoted(disk, group, each.index()))
                .toList();
    }

    /** Going back to a state from before a repair would revive the damage. */
    private List<Manifest> usable() {
        return newestFirst.stream()
                .filter(each -> outvoted || !doubtful.contains(each))
                .toList();
    }

    /** Whether earlier states are left out, because the member has been repaired since. */
    boolean beginAfterRepair() {
        return usable().size() < newestFirst.size();
    }

    /** Whether a replay from {@code loaded} may continue a state that has differed from that of a quorum. */
    boolean mayDiffer(@Nullable LoadedSnapshot loaded) {
        return outvoted || (loaded != null && doubtful.contains(loaded.manifest()));
    }

    /** The newest one that holds no entry after {@code index}. */
    public Optional<Manifest> upTo(long index) {
        return usable().stream().filter(each -> each.index() <= index).findFirst();
    }

    /** The lowest index whose state a replay can produce. */
    public long earliest() {
        return boundary.index() == 0
                ? 1
                : usable().stream().mapToLong(Manifest::index).min().orElse(boundary.index());
    }

    /** As {@link LoadedSnapshot#each}. */
    public void each(Manifest manifest, View.Visitor entries) throws IOException {
        LoadedSnapshot.each(store, manifest, entries);
    }

    /** The newest intact one that holds no entry after {@code index}; null if execution begins with the first entry. */
    @Nullable
    LoadedSnapshot load(long index) throws IOException {
        String damage = "its manifest is missing or damaged";
        String later = "";
        boolean withStore = false;
        // If the newest state of the last survivor is damaged, a doubtful one with a warning is better than none.
        boolean lastResort = index == Long.MAX_VALUE && boundary.index() > 0;
        for (Manifest manifest : lastResort ? newestFirst : usable()) {
            if (manifest.index() > index) {
                later = ". The next stored state is at index " + manifest.index();
                continue;
            }
            try {
                return LoadedSnapshot.load(store, manifest);
            } catch (DamagedSnapshotException e) {
                damage = String.valueOf(e.getMessage());
                withStore |= manifest.store() != null;
                Logs.of(StoredStates.class).error("a stored state cannot be used: {}", damage);
            }
        }
        if (boundary.index() > 0) {
            throw StorageException.failed(
                    Advice.with(
                            "the log begins after " + boundary.index()
                                    + ", and no intact snapshot covers the earlier entries (" + damage + ")" + later,
                            withStore ? "If the member's stores are not in data/stores, pass --stores DIR." : ""),
                    null);
        }
        return null;
    }
}
