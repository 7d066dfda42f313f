package io.concordat.engine.internal.snapshot;

import io.concordat.engine.internal.snapshot.Manifest.Chunk;
import io.concordat.engine.internal.state.BucketDigests;
import io.concordat.engine.internal.state.BucketState;
import io.concordat.engine.internal.state.CrcFingerprints;
import io.concordat.engine.internal.state.EntryCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** The keyed state of {@code concordat/snapshot/1}: sections of neighbouring buckets. */
public final class BucketChunks implements KeyedChunks {
    /** How much a section holds on average, so that most fit one chunk. */
    private static final int SECTION_BYTES = Chunk.MAX / 2;

    private final Source source;
    private final ChunkCutter cutter;
    private final BucketSummary summary;
    private int next;

    /** Null if the entries come from a verified snapshot, and not from the heap. */
    private @Nullable EntryCheck check;

    /** Gives a state that has the entries of a bucket. It is asked in the order of the buckets. */
    interface Source {
        BucketState holding(int bucket) throws IOException;
    }

    public BucketChunks(BucketState state, ChunkCutter cutter) {
        this(state, bucket -> state, cutter);
        this.check = new EntryCheck(CrcFingerprints.RULE, state.fingerprint());
    }

    /** {@code state} may have stubs. */
    BucketChunks(BucketState state, Source source, ChunkCutter cutter) {
        this.source = source;
        this.cutter = cutter;
        long bytes = state.bytes();
        int perSection = BucketDigests.BUCKETS;
        while (perSection > 1 && bytes * perSection / BucketDigests.BUCKETS > SECTION_BYTES) {
            perSection /= 2;
        }
        this.summary = new BucketSummary(state.buckets(), perSection);
    }

    @Override
    public boolean writeNext() throws IOException {
        if (next == summary.sections()) {
            return false;
        }
        int section = next++;
        try (ChunkCutter out = cutter.section(section)) {
            for (int i = 0; i < summary.perSection(); i++) {
                int bucket = section * summary.perSection() + i;
                source.holding(bucket).bucket(bucket, (key, value) -> {
                    try {
                        out.sized(key);
                        out.sized(value);
                        if (check != null) {
                            check.add(key, value);
                        }
                        return true;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        return true;
    }

    @Override
    public KeyedSummary summary() {
        return summary;
    }

    @Override
    public boolean foundDamage() {
        return check != null && check.fails();
    }
}
