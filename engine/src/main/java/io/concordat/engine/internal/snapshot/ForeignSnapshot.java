package io.concordat.engine.internal.snapshot;

import io.concordat.api.DurableStore.Summary;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.Restoration;
import io.concordat.engine.internal.state.FrozenState;
import io.concordat.engine.internal.state.store.ProgressStream;
import io.concordat.engine.internal.state.store.StoreEntries;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** A snapshot outside a node's disk, such as in a backup. Its chunks are read when they are needed. Blocks. */
public final class ForeignSnapshot {
    private final Manifest manifest;
    private final SnapshotStore store;
    private final Chunks chunks;

    /** The chunks by their numbers, then the pieces of a durable store. Only that store can verify the pieces. */
    public interface Chunks {
        Bytes read(int number) throws IOException;
    }

    public ForeignSnapshot(SnapshotId id, Bytes encodedManifest, Chunks chunks) throws IOException, MalformedException {
        this.manifest = Manifest.decode(encodedManifest);
        if (!manifest.id().equals(id)) {
            throw new MalformedException("the manifest is not that of the snapshot at " + id.index());
        }
        this.chunks = chunks;
        this.store = SnapshotStore.open(new ChunkFolder(manifest, chunks));
    }

    /** Compares all chunks with the state hash. Holds little of it in memory at a time. */
    public void verify() throws IOException {
        LoadedSnapshot.verify(store, manifest);
    }

    /** Loads only what a {@link Restoration} needs. The rest is copied, without the machine, when it is written. */
    public FrozenGroup load() throws IOException {
        return with(LoadedSnapshot.excerpt(store, manifest, Restoration.keys()));
    }

    /** With all keyed state in the heap, so that commands can be executed on it. */
    public FrozenGroup loadWhole() throws IOException {
        return with(LoadedSnapshot.load(store, manifest).state().freeze());
    }

    /** As a member loads its own snapshot. The content of a durable store goes to {@code checkpoints}. */
    public LoadedSnapshot loadForReplay(StoreCheckpoints checkpoints) throws IOException {
        Summary durable = manifest.store();
        if (durable != null) {
            checkpoints.distrust(checkpoints.name(manifest.index(), durable));
            checkpoints.receive(manifest.index(), durable, contentOf(durable));
        }
        return LoadedSnapshot.load(store, manifest);
    }

    public Manifest manifest() {
        return manifest;
    }

    /** As {@link LoadedSnapshot#each}. */
    public void each(View.Visitor entries) throws IOException {
        LoadedSnapshot.each(store, manifest, entries);
    }

    /** The content of a keyed store; null unless the snapshot has one whose entries give its digest. Reads them all. */
    public @Nullable InputStream keyedStore(IntConsumer percent) throws IOException {
        Summary durable = manifest.store();
        return durable != null
                        && StoreEntries.match(new ProgressStream(contentOf(durable), durable.bytes(), percent), durable)
                ? contentOf(durable)
                : null;
    }

    private FrozenGroup with(FrozenState keyed) {
        boolean onlyKeyed = manifest.own() == null && manifest.store() == null;
        return new FrozenGroup(manifest.index(), manifest.clusterNanos(), keyed, onlyKeyed ? null : this::copyOwn);
    }

    private void copyOwn(OutputStream out) throws IOException {
        Summary durable = manifest.store();
        InputStream own = durable == null ? store.ownBytes(manifest) : contentOf(durable);
        own.transferTo(out);
    }

    private InputStream contentOf(Summary durable) {
        int first = manifest.chunks().size();
        return new PieceStream(first, first + StoreStreams.pieces(durable.bytes()), chunks::read);
    }
}
