package io.concordat.engine.internal.replica;

import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotFetch;
import io.concordat.engine.internal.snapshot.SnapshotMessage;
import io.concordat.engine.internal.snapshot.SnapshotServer;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.runtime.Invariant;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Installs, serves and removes a replica's snapshots, as the protocol asks for it. Confined to the loop. */
final class ReplicaSnapshots implements SnapshotMessage.Visitor {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaSnapshots.class);

    private static final long ROOT_WAIT_NANOS = 60_000_000_000L;

    private final SnapshotStore store;
    private final SnapshotServer server;
    private final SnapshotFetch.Context fetching;
    private final Executor pool;
    private final Applier applier;
    private final DurableProgress progress;
    private final ReplicaLoop replica;
    private final RecentMarks marks;
    private final boolean membersAreTrusted;
    private @Nullable SnapshotFetch fetch;
    private volatile long snapshotIndex;
    private volatile long firstIndex;

    ReplicaSnapshots(
            ReplicaContext context,
            Applier applier,
            DurableProgress progress,
            ReplicaLoop replica,
            SnapshotServer.Sender sender) {
        this.store = context.store();
        this.pool = context.pool();
        this.applier = applier;
        this.progress = progress;
        this.replica = replica;
        long rate = Math.max(1, context.setup().settings().bytes("snapshot.transfer-rate", "64MiB"));
        this.server = new SnapshotServer(store, pool, context.clock(), sender, rate);
        this.fetching = new SnapshotFetch.Context(context.clock(), pool, replica.loop, replica::post, sender, rate);
        SnapshotMark marked = context.opened().snapshot();
        this.snapshotIndex = marked == null ? 0 : marked.index();
        this.firstIndex = context.opened().firstIndex();
        this.marks = new RecentMarks(snapshotIndex);
        this.membersAreTrusted = !context.everyMember();
    }

    @Override
    public void on(int sender, SnapshotMessage.Ask ask) {
        server.asked(sender, ask);
    }

    @Override
    public void on(int sender, SnapshotMessage.Taken taken) {
        if (!membersAreTrusted) {
            // Checkpoints compare the states. One member alone must not raise the alarm.
            return;
        }
        // It reads the list of snapshots, which waits for the disk while old ones are removed.
        pool.execute(() -> server.compare(sender, taken));
    }

    @Override
    public void on(int sender, SnapshotMessage.Piece piece) {
        if (fetch != null) {
            fetch.received(sender, piece);
        }
    }

    @Override
    public void on(int sender, SnapshotMessage.Absent absent) {
        Fingerprint theirs = Fingerprint.in(absent);
        if (theirs != null) {
            applier.divergence.received(sender, theirs);
        } else if (fetch != null) {
            fetch.received(sender, absent);
        }
    }

    /** At most one transfer at a time. */
    void install(Effect.InstallSnapshot effect) {
        if (fetch != null) {
            fetch.abandon();
        }
        SnapshotId id = effect.id();
        fetch = new SnapshotFetch(fetching, store, id, effect.sources(), outcome -> {
            if (fetches(id)) {
                fetch = null;
                replica.stepLater(outcome);
            }
        });
        fetch.start();
    }

    void abandon(Effect.AbandonInstall effect) {
        if (fetch != null && fetches(effect.id())) {
            fetch.abandon();
            fetch = null;
        }
    }

    private boolean fetches(SnapshotId id) {
        return fetch != null && fetch.id().equals(id);
    }

    void swap(Effect.SwapState effect) {
        SnapshotId id = effect.mark().id();
        progress.after(effect.afterSeq(), () -> {
            progress.swapped(id.index());
            applier.swap(() -> load(id), () -> replica.stepLater(new Event.SnapshotInstalled(id)));
        });
    }

    private LoadedSnapshot load(SnapshotId id) {
        Manifest manifest = store.manifest(id);
        try {
            if (manifest == null) {
                throw new Invariant.Violation("the snapshot at " + id.index() + " does not exist any more");
            }
            return LoadedSnapshot.load(store, manifest);
        } catch (IOException e) {
            throw new Invariant.Violation("a snapshot cannot be swapped in: " + e.getMessage());
        }
    }

    /**
     * Hashes a frozen view off the loop. An index that is not reached in time is skipped: the protocol asks for later
     * ones.
     */
    void readRoot(long index) {
        applier.freezeAt(index, ROOT_WAIT_NANOS, frozen -> {
            if (frozen != null || applier.applied() == index) {
                applier.hasher.hash(frozen, FrozenGroup::content, content -> {
                    applier.blocking.checkpoint(content != null);
                    if (content != null) {
                        replica.stepLater(new Event.RootRead(index, content.root(), content.bytes()));
                    }
                });
            }
        });
    }

    /** A write that moves the log's beginning names the snapshot that replaces the removed entries. */
    void submitted(LogWrite write) {
        for (RecordOp op : write.ops()) {
            if (op instanceof RecordOp.Put put && put.key().kind() == RecordKind.SNAPSHOT_MARK) {
                try {
                    LogStart start = LogStart.decode(put.term(), put.hash(), put.payload());
                    progress.after(write.ioSeq(), () -> {
                        snapshotIndex = start.snapshot().index();
                        marks.marked(write.ioSeq(), snapshotIndex);
                        firstIndex = start.boundary().index() + 1;
                    });
                } catch (MalformedException e) {
                    throw new Invariant.Violation("a mark that cannot be read back: " + e.getMessage());
                }
            }
        }
    }

    /** Removes old snapshots once {@code write}, which has compacted the log, is synced. */
    void compacted(long write) {
        progress.after(write, () -> {
            long marked = snapshotIndex;
            long oldest = marks.oldest(progress.synced());
            Set<SnapshotId> pinned = server.pinned();
            pool.execute(() -> {
                try {
                    store.pruneBefore(marked, oldest, pinned);
                } catch (IOException e) {
                    // The files only take space; the next compaction tries again.
                    LOG.warn("old snapshots could not be removed: {}", e.getMessage());
                }
            });
        });
    }

    /** The newest snapshot marked in the log, 0 for none. Any thread. */
    long snapshotIndex() {
        return snapshotIndex;
    }

    /** The first entry the log holds. Any thread. */
    long firstIndex() {
        return firstIndex;
    }

    /**
     * Which snapshots a restart may need. A crash can remove the newest writes from the log, with the snapshot
     * marks in them. The snapshot that was marked before must then still exist. Confined to the loop.
     */
    static final class RecentMarks {
        /**
         * How many writes a crash can take at most. The simulator loses eight synced writes of the disk, and each holds
         * several writes of a replica. A replica that loses more must be wiped and filled again by its peers.
         */
        static final int WRITES = 128;

        private static final long ALL = 1;

        private final Deque<Mark> marks = new ArrayDeque<>();

        /** {@code index} is marked from write {@code ioSeq} on. */
        private record Mark(long ioSeq, long index) {}

        /** {@code index}: marked at the start, 0 for none. */
        RecentMarks(long index) {
            marks.addLast(new Mark(0, index));
        }

        void marked(long ioSeq, long index) {
            marks.addLast(new Mark(ioSeq, index));
        }

        /** The oldest snapshot that a restart may need when everything up to write {@code durable} is synced. */
        long oldest(long durable) {
            long kept = durable - WRITES;
            if (kept < 0) {
                // The marks of the previous incarnation are unknown.
                return ALL;
            }
            Mark first = marks.removeFirst();
            while (!marks.isEmpty() && marks.getFirst().ioSeq() <= kept) {
                first = marks.removeFirst();
            }
            marks.addFirst(first);
            return first.index();
        }
    }
}
