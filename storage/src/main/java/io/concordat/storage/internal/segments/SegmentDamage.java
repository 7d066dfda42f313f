package io.concordat.storage.internal.segments;

import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.internal.Advice;
import java.nio.file.Path;

/** A part of a file that is not what was written there. It is the cause of a {@link StorageException}. */
public final class SegmentDamage extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Path file;
    private final long offset;
    private final String record;

    SegmentDamage(Path file, long offset, String record, String what) {
        super(what);
        this.file = file;
        this.offset = offset;
        this.record = record;
    }

    public Path file() {
        return file;
    }

    /** Where the damaged part begins. */
    public long offset() {
        return offset;
    }

    /** The damaged record, or what else the bytes belong to. */
    public String record() {
        return record;
    }

    StorageException refusal() {
        return StorageException.failed(
                Advice.with(
                        file + " at offset " + offset + ", " + record + ": " + getMessage(),
                        "Check the disk. If the other nodes have a quorum, move data/ away: the node recovers from"
                                + " them."),
                this);
    }
}
