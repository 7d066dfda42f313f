package io.concordat.engine.internal.snapshot;

import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.snapshot.Manifest.Chunk;
import io.concordat.engine.internal.state.MergedRecords;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.engine.internal.state.PrunedTree;
import io.concordat.engine.internal.state.TreeRecords;
import io.concordat.engine.internal.state.TreeState;
import java.io.IOException;
import java.io.InputStream;
import java.util.NavigableSet;

/** Reads the keyed state that {@link TreeChunks} has written. */
record TreeSections(SnapshotStore store, Manifest manifest) implements KeyedSections {
    private interface Reader<T> {
        T read(InputStream in, long length) throws IOException, MalformedException;
    }

    @Override
    public MerkleState load() throws IOException {
        return new MerkleState(read(store.unprovedKeyedBytes(manifest), TreeRecords::read));
    }

    @Override
    public StateExcerpt excerpt(NavigableSet<Bytes> keys) throws IOException {
        TreeState pruned = read((in, length) -> PrunedTree.read(in, length, keys));
        return new StateExcerpt(pruned, keys, (held, cutter) -> {
            MergedRecords records = read((in, length) -> new MergedRecords((TreeState) held, keys, in, length));
            return new TreeChunks(records, held.root(), cutter);
        });
    }

    @Override
    public void verify(View.Visitor copy) throws IOException {
        Hash found = read((in, length) -> TreeRecords.rootOf(in, length, copy));
        LoadedSnapshot.mustBe(manifest, manifest.keyed().root(), found);
    }

    @Override
    public void each(View.Visitor entries) throws IOException {
        read((in, length) -> {
            TreeRecords.each(in, length, entries);
            return true;
        });
    }

    private <T> T read(Reader<T> reader) throws IOException {
        return read(store.keyedBytes(manifest), reader);
    }

    private <T> T read(InputStream bytes, Reader<T> reader) throws IOException {
        long length = manifest.chunks().subList(0, manifest.keyedChunks()).stream()
                .mapToLong(Chunk::length)
                .sum();
        try {
            return reader.read(bytes, length);
        } catch (MalformedException e) {
            throw DamagedSnapshotException.disproved(manifest.index(), String.valueOf(e.getMessage()));
        }
    }
}
