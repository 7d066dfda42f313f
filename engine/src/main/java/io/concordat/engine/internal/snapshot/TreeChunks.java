package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.snapshot.Manifest.Chunk;
import io.concordat.engine.internal.state.EntryCheck;
import io.concordat.engine.internal.state.RecordCursor;
import io.concordat.engine.internal.state.TreeRecords;
import io.concordat.engine.internal.state.TreeState;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.runtime.HostRuntime.SeededRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The keyed state of {@code concordat/snapshot/2}: the records of the tree, in sections. Hashes of keys decide where a
 * section begins, so an added or removed entry moves no later boundary. A section is numbered by the hash of its first
 * key: the next snapshot finds it by that.
 */
final class TreeChunks implements KeyedChunks {
    /** Beyond its least size, a section continues for so many bytes on average. */
    private static final int MEAN_REST = Chunk.MAX / 4;

    private final RecordCursor records;
    private final ChunkCutter cutter;
    private final TreeSummary summary;
    private final ByteBuffer header = ByteBuffer.allocate(TreeRecords.HEADER);

    /** Null if the entries come from a verified snapshot, and not from the heap. */
    private @Nullable EntryCheck check;

    TreeChunks(TreeState tree, ChunkCutter cutter) {
        this(new TreeRecords(tree), tree.root(), cutter);
        this.check = EntryCheck.of(tree);
    }

    TreeChunks(RecordCursor records, Hash root, ChunkCutter cutter) {
        this.records = records;
        this.cutter = cutter;
        this.summary = new TreeSummary(root);
    }

    @Override
    public boolean writeNext() throws IOException {
        if (records.isOver()) {
            return false;
        }
        try (ChunkCutter out = cutter.section((int) (hash(records.key()) >>> 33))) {
            for (long filled = 0; !records.isOver(); records.advance()) {
                Bytes key = records.key();
                Bytes value = records.value();
                long size = (long) TreeRecords.HEADER + key.length() + value.length();
                if (filled >= SnapshotId.LEAST_SECTION_BYTES
                        && (filled + size > Chunk.MAX || (hash(key) & (MEAN_REST - 1)) < size)) {
                    break;
                }
                records.header(header);
                out.write(header.array());
                out.write(key.backingArray(), key.backingOffset(), key.length());
                out.write(value.backingArray(), value.backingOffset(), value.length());
                filled += size;
                if (check != null) {
                    check.add(key, value);
                }
            }
        }
        return true;
    }

    private static long hash(Bytes key) {
        return SeededRandom.mix(RecordFormat.crc(key));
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
