package io.concordat.engine.internal.log;

import io.concordat.bytes.Hash;
import io.concordat.engine.internal.log.RecordFormat.StoredRecord;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.RecordKind;
import org.jspecify.annotations.Nullable;

/** Looks up positions in the stored log of a group, without walking or verifying it. Blocks. */
public record LogPositions(KeyValueStore store, int group) {
    /** The last index of the log or its snapshot; 0 if there is neither. Nothing may write the log meanwhile. */
    public long end() throws StorageException {
        LogStart start = LogContents.mark(store, group);
        long end = start == null ? 0 : start.snapshot().index();
        long step = 1;
        for (; entry(end + step) != null; step *= 2) {
            end += step;
        }
        for (step /= 2; step > 0; step /= 2) {
            end += entry(end + step) == null ? 0 : step;
        }
        return end;
    }

    /** Null unless the log holds this entry, or begins right after it. */
    public @Nullable Hash hash(long index) throws StorageException {
        StoredRecord record = entry(index);
        LogStart start = LogContents.mark(store, group);
        if (start != null && index <= start.boundary().index()) {
            return index == start.boundary().index() ? start.boundary().hash() : null;
        }
        return record == null ? null : record.hash();
    }

    private @Nullable StoredRecord entry(long index) throws StorageException {
        return LogContents.get(store, group, RecordKind.BATCH, index);
    }
}
