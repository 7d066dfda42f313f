package io.concordat.engine.internal.replica;

import io.concordat.change.internal.LocalOverrides;
import io.concordat.config.Settings;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotServer;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.runtime.HostRuntime;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the snapshots of a group and removes the old ones, over all epochs. Confined to the group's loop. */
final class KeptSnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(KeptSnapshots.class);

    final SnapshotStore store;
    final SnapshotServer server;
    final RecentMarks marks;
    private final Executor pool;

    KeptSnapshots(NodeParts node, OpenedGroup opened, SnapshotServer.Sender sender) {
        HostRuntime runtime = node.setup().runtime();
        SnapshotMark marked = opened.log().snapshot();
        this.store = opened.store();
        this.pool = runtime.pool();
        this.server = new SnapshotServer(
                store, pool, runtime.clock(), sender, rate(node.setup().settings()));
        this.marks = new RecentMarks(marked == null ? 0 : marked.index());
    }

    /** Bytes per second of one transfer. */
    static long rate(Settings settings) {
        return Math.max(1, LocalOverrides.applied(settings).bytes("snapshot.transfer-rate", "64MiB"));
    }

    /**
     * The log is synced up to write {@code synced}, and marks the snapshot at {@code marked}. The base at {@code
     * boundary} stays for the whole epoch, because members that missed the handover begin with it.
     */
    void prune(long marked, long synced, LogTail boundary) {
        long oldest = marks.oldest(synced);
        Set<SnapshotId> pinned = server.pinned();
        pool.execute(() -> {
            server.closeIdleStreams();
            Manifest base = store.base(boundary);
            if (base != null) {
                pinned.add(base.id());
            }
            try {
                store.pruneBefore(marked, oldest, pinned);
            } catch (IOException e) {
                // The files only take space; the next compaction tries again.
                LOG.warn("old snapshots could not be removed: {}", e.getMessage());
            }
        });
    }
}
