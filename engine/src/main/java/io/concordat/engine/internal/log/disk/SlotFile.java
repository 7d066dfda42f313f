package io.concordat.engine.internal.log.disk;

import io.concordat.bytes.Bytes;
import java.io.IOException;

/** A preallocated file of two alternating slots of {@link #SLOT_BYTES} each. Used by one thread at a time. */
public interface SlotFile extends AutoCloseable {
    int SLOTS = 2;
    int SLOT_BYTES = 2_048;

    /** The slot's bytes on disk; zeros if it was never written. */
    Bytes read(int slot) throws IOException;

    /** Writes one whole slot; durable only after {@link #sync}. */
    void write(int slot, Bytes content) throws IOException;

    void sync(Completion completion);

    /**
     * Identifies the file: a number that stays the same while the file stays in place and differs for a copy of it;
     * 0 if that cannot be determined.
     */
    default long fileId() {
        return 0;
    }

    /** Whether an earlier run, which may have learned more or less about this file, got this {@link #fileId}. */
    default boolean hadFileId(long stored) {
        return stored == fileId();
    }

    @Override
    void close() throws IOException;
}
