package io.concordat.engine.internal.snapshot;

import java.io.IOException;

/** A snapshot that is not what was written, or never was what it claims to be. */
public final class DamagedSnapshotException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final String record;
    private final boolean disproved;

    DamagedSnapshotException(String file, String record, String message) {
        this(file, record, message, false);
    }

    private DamagedSnapshotException(String file, String record, String message, boolean disproved) {
        super(file + ": " + record + ": " + message);
        this.file = file;
        this.record = record;
        this.disproved = disproved;
    }

    /** Every chunk is what the manifest names; the manifest itself claims what is not so. */
    public static DamagedSnapshotException disproved(long index, String message) {
        return new DamagedSnapshotException("manifest", "snapshot " + index, message, true);
    }

    /** Whether the files are intact, but the state that the manifest claims is not the one they hold. */
    public boolean disproved() {
        return disproved;
    }

    /** The file's name in the group's snapshot folder. */
    public String file() {
        return file;
    }

    public String record() {
        return record;
    }
}
