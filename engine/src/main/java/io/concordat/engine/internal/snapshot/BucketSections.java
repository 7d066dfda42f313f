package io.concordat.engine.internal.snapshot;

import io.concordat.api.View;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.snapshot.Manifest.Chunk;
import io.concordat.engine.internal.state.BucketDigests;
import io.concordat.engine.internal.state.BucketDigests.StateDigest;
import io.concordat.engine.internal.state.BucketState;
import io.concordat.engine.internal.state.MerkleState;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/** Reads the keyed state that {@link BucketChunks} has written. */
public record BucketSections(SnapshotStore store, Manifest manifest, BucketSummary buckets) implements KeyedSections {
    @Override
    public MerkleState load() throws IOException {
        MerkleState state = new MerkleState();
        int next = 0;
        for (int section = 0; section < buckets.sections(); section++) {
            next = read(section, next, state);
        }
        return state;
    }

    @Override
    public StateExcerpt excerpt(NavigableSet<Bytes> keys) throws IOException {
        BitSet needed = new BitSet();
        keys.forEach(key -> needed.set(StateDigest.bucket(key)));
        Pass pass = new Pass();
        BucketState pruned = BucketState.EMPTY;
        for (int bucket = 0; bucket < BucketDigests.BUCKETS; bucket++) {
            pruned = pruned.withBucket(bucket, pass.holding(bucket), needed.get(bucket));
        }
        return new StateExcerpt(pruned, keys, (held, cutter) -> {
            BucketState changed = (BucketState) held;
            Pass stored = new Pass();
            return new BucketChunks(changed, bucket -> needed.get(bucket) ? changed : stored.holding(bucket), cutter);
        });
    }

    @Override
    public void verify(View.Visitor copy) throws IOException {
        Pass pass = new Pass();
        for (int bucket = 0; bucket < BucketDigests.BUCKETS; bucket++) {
            pass.holding(bucket).bucket(bucket, copy);
        }
    }

    /** Reads and checks the sections in order, and holds one at a time. */
    private final class Pass {
        private MerkleState part = new MerkleState();
        private int section;
        private int chunk;

        BucketState holding(int bucket) throws IOException {
            for (; section <= bucket / buckets.perSection(); section++) {
                part = new MerkleState();
                chunk = read(section, chunk, part);
                LoadedSnapshot.mustBe(manifest, buckets.section(section).root(), part.root());
            }
            return (BucketState) part.freeze();
        }
    }

    /** Puts the entries of {@code section} into {@code state}; returns the first chunk after it. */
    private int read(int section, int first, MerkleState state) throws IOException {
        List<Chunk> chunks = manifest.chunks();
        Bytes begun = Bytes.EMPTY;
        int i = first;
        for (; i < chunks.size() && chunks.get(i).section() == section; i++) {
            Bytes content = store.wholeChunk(manifest, i);
            try {
                begun = putEntries(Bytes.concat(begun, content), state);
            } catch (MalformedException e) {
                throw DamagedSnapshotException.disproved(manifest.index(), "chunk " + i + ": " + e.getMessage());
            }
        }
        if (!begun.isEmpty()) {
            throw DamagedSnapshotException.disproved(
                    manifest.index(), "chunk " + (i - 1) + ": a section ends within an entry");
        }
        return i;
    }

    /** Puts all entries into {@code state} that end in {@code part}; returns the one that the next chunk continues. */
    public static Bytes putEntries(Bytes part, MerkleState state) throws MalformedException {
        ByteReader in = new ByteReader(part);
        int end = 0;
        while (true) {
            Bytes key = field(in);
            Bytes value = key == null ? null : field(in);
            if (key == null || value == null) {
                return part.slice(end, part.length() - end);
            }
            state.put(key, value);
            end = part.length() - in.remaining();
        }
    }

    /** Null when it does not end here. */
    private static @Nullable Bytes field(ByteReader in) throws MalformedException {
        int length = in.remaining() < 4 ? Integer.MAX_VALUE : in.u32();
        if (length < 0) {
            throw new MalformedException("a field of " + Integer.toUnsignedString(length) + " bytes");
        }
        return length > in.remaining() ? null : in.raw(length);
    }
}
