package io.concordat.node.internal.restore;

import io.concordat.api.DurableStore;
import io.concordat.change.GroupDefinition;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.engine.internal.state.store.ProgressStream;
import io.concordat.engine.internal.state.store.StoreEntries;
import io.concordat.files.NodeFile;
import io.concordat.storage.internal.store.StoppedStores;
import io.concordat.storage.internal.store.StoreDirectory;
import java.io.Closeable;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stores on which a tool executes a member's log. They begin with links to the member's checkpoints, and write only
 * to a scratch directory.
 */
public final class BorrowedStores implements Closeable {
    final ObjIntConsumer<String> progress;
    private final StoppedStores originals;
    private final Scratch scratch;
    private final Map<Integer, StoreDirectory> open = new HashMap<>();

    /** Asked only when a store is needed, so that machines in the heap need no writable place. */
    public interface Scratch {
        Path directory() throws IOException;
    }

    /**
     * @param elsewhere the member's stores that are not in {@code data/stores}
     * @param progress gets a group, and the percentage of its store that has been read
     */
    public BorrowedStores(Path home, @Nullable Path elsewhere, Scratch scratch, ObjIntConsumer<String> progress)
            throws IOException {
        this.originals = new StoppedStores(home.resolve(NodeFile.DATA), elsewhere);
        this.scratch = scratch;
        this.progress = progress;
    }

    /** Throws {@link IOError}, because an exception could become the result of a command. */
    synchronized StoreDirectory of(MemberLogs logs, int group) {
        try {
            StoreDirectory store = open.get(group);
            if (store == null) {
                Set<Path> checkpoints = checkpointsOf(logs, group);
                store = new StoreDirectory(scratch.directory().resolve(Integer.toUnsignedString(group)));
                open.put(group, store);
                store.save(names(logs, group).origin());
                for (Path checkpoint : checkpoints) {
                    store.borrow(checkpoint);
                }
            }
            return store;
        } catch (IOException e) {
            throw new IOError(e);
        }
    }

    /** Only those that a stored state names. So none of a running member, which may delete them at any time. */
    private Set<Path> checkpointsOf(MemberLogs logs, int group) throws IOException {
        SnapshotStore snapshots = SnapshotStore.open(logs.disk().snapshots(group));
        Set<Path> found = new TreeSet<>();
        for (Manifest state : Stream.concat(snapshots.manifests().stream(), Stream.ofNullable(snapshots.saved()))
                .toList()) {
            Optional.ofNullable(checkpointOf(logs, group, state)).ifPresent(found::add);
        }
        return found;
    }

    private @Nullable Path checkpointOf(MemberLogs logs, int group, Manifest state) throws IOException {
        DurableStore.Summary store = state.store();
        return store == null ? null : originals.find(names(logs, group).name(state.index(), store));
    }

    /** The content of the keyed store in a stored state; null if there is none here. Needs no state machine. */
    public @Nullable InputStream content(MemberLogs logs, GroupDefinition group, Manifest state) throws IOException {
        DurableStore.Summary store = state.store();
        if (store == null) {
            return null;
        }
        SnapshotStore snapshots = SnapshotStore.open(logs.disk().snapshots(group.id()));
        InputStream restored = snapshots.restoredContent(state.index(), store);
        if (restored != null) {
            InputStream watched =
                    new ProgressStream(restored, store.bytes(), done -> progress.accept(group.name(), done));
            return StoreEntries.match(watched, store) ? snapshots.restoredContent(state.index(), store) : null;
        }
        Path checkpoint = checkpointOf(logs, group.id(), state);
        return checkpoint == null ? null : StoppedStores.read(checkpoint);
    }

    private static StoreCheckpoints names(MemberLogs logs, int group) {
        return new StoreCheckpoints(logs.file().id(), group, logs.node());
    }

    /** Deletes the stores that were used so far. Further ones can be borrowed afterwards. */
    @Override
    public synchronized void close() throws IOException {
        for (StoreDirectory store : open.values()) {
            store.erase();
        }
        open.clear();
    }
}
