package io.concordat.storage.internal.segments;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.Completion;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The segments of a stopped node, opened without changing a byte. */
public final class StoppedSegments implements KeyValueStore {
    private final SegmentRecords records;
    private final @Nullable SegmentDamage torn;

    private StoppedSegments(SegmentReplay found) {
        this.records = new SegmentRecords(found.index, found.used());
        this.torn = found.torn();
    }

    /**
     * Reads and checks all segments, also the records that are no longer needed.
     *
     * @throws io.concordat.engine.internal.log.disk.StorageException STORAGE_FAILED, caused by a {@link SegmentDamage}
     */
    public static StoppedSegments open(Path folder) throws IOException {
        return new StoppedSegments(SegmentReplay.of(folder, SegmentManifest.read(folder)));
    }

    /** The last write, if it is incomplete. A crash may leave that, so a start drops it. */
    public @Nullable SegmentDamage torn() {
        return torn;
    }

    @Override
    public void write(List<Change> changes, Completion completion) {
        completion.failed("the store is open for reading only");
    }

    @Override
    public @Nullable Bytes get(Bytes key) throws IOException {
        return records.get(Key.of(key));
    }

    @Override
    public void scan(Bytes from, Bytes to, Visitor visitor) throws IOException {
        records.scan(Key.bound(from), Key.bound(to), visitor);
    }

    @Override
    public long syncs() {
        return 0;
    }

    @Override
    public void close() throws IOException {
        records.close();
    }
}
