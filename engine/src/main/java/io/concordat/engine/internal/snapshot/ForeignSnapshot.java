package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.state.FrozenState;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.io.IOException;
import java.io.OutputStream;

/** A snapshot outside a node's disk, such as in a backup. Its chunks are read when they are needed. Blocks. */
public final class ForeignSnapshot {
    private final Manifest manifest;
    private final SnapshotStore store;

    /** The chunks by their numbers. They are verified here. */
    public interface Chunks {
        Bytes read(int number) throws IOException;
    }

    public ForeignSnapshot(SnapshotId id, Bytes encodedManifest, Chunks chunks) throws IOException, MalformedException {
        this.manifest = Manifest.decode(encodedManifest);
        if (!manifest.id().equals(id)) {
            throw new MalformedException("the manifest is not that of the snapshot at " + id.index());
        }
        this.store = SnapshotStore.open(new ChunkFolder(manifest, chunks));
    }

    /** Compares all chunks with the state hash. Holds little of it in memory at a time. */
    public void verify() throws IOException {
        LoadedSnapshot.verify(store, manifest);
    }

    /** Keyed state is loaded. A structure of the machine's own is copied, without the machine, when it is written. */
    public FrozenGroup load() throws IOException {
        FrozenState keyed = LoadedSnapshot.load(store, manifest).state().freeze();
        return new FrozenGroup(
                manifest.index(), manifest.clusterNanos(), keyed, manifest.own() == null ? null : this::copyOwn);
    }

    private void copyOwn(OutputStream out) throws IOException {
        ChunkStream.own(store, manifest).transferTo(out);
    }
}
