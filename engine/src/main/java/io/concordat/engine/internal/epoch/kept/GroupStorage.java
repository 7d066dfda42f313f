package io.concordat.engine.internal.epoch.kept;

import io.concordat.engine.internal.epoch.start.OpenedGroup;
import io.concordat.engine.internal.execution.PreparedIndexes;
import io.concordat.engine.internal.log.LogWriter;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.engine.internal.state.store.StoreSpace;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** What a group keeps on disk from epoch to epoch: its log, its snapshots and its store. */
public final class GroupStorage {
    public final int id;
    public final String name;
    public final RecordLog log;
    public final LogWriter writer;
    public final Loop readLoop;
    public final KeptSnapshots snapshots;
    public final SnapshotStore store;
    public final KeptEpochs keptEpochs;
    public final StoreSpace storeSpace;
    /** What this member has prepared for the group's next version. Whoever takes it out closes it. */
    public final AtomicReference<@Nullable PreparedIndexes> prepared = new AtomicReference<>();

    public final KeptSchema schema;
    final NodeStorage node;

    public GroupStorage(NodeStorage node, OpenedGroup opened, KeptSnapshots snapshots) {
        this.node = node;
        this.id = opened.definition().id();
        this.name = opened.definition().name();
        this.log = opened.log().log();
        this.writer = node.writer;
        this.readLoop = node.readLoop;
        this.snapshots = snapshots;
        this.store = snapshots.store;
        this.storeSpace = new StoreSpace(name);
        this.schema = new KeptSchema(node.setup.disk(), id, name);
        this.keptEpochs = new KeptEpochs(this, opened);
        store.fetchWithin(node.pieces);
    }

    /** As {@link StoreCheckpoints#bytes}. Any thread. */
    public long storeBytes() {
        return store.checkpoints().bytes();
    }

    /** Any thread. */
    public boolean hasLargeStore() {
        return isLargeStore(storeBytes());
    }

    public boolean isLarge(long stateBytes) {
        return node.epochs.isLarge(stateBytes);
    }

    public boolean isLargeStore(long bytes) {
        return node.epochs.isLargeStore(bytes);
    }
}
