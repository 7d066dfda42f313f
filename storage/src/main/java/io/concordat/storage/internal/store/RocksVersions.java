package io.concordat.storage.internal.store;

import java.io.IOException;
import java.util.Objects;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Calls that differ in the older versions of RocksDB that a program may bring, down to 7.9.2. */
public final class RocksVersions {
    private static final int FORCE_OPTIMIZED = 3;

    private RocksVersions() {}

    /** Where RocksDB can, this spares the tables that the same compaction has just written. */
    public static BottommostLevelCompaction rewritingLastLevel() {
        return Objects.requireNonNullElse(
                BottommostLevelCompaction.fromRocksId(FORCE_OPTIMIZED), BottommostLevelCompaction.kForce);
    }

    static void enableFileDeletions(RocksDB rocks) throws RocksDBException, IOException {
        try {
            rocks.enableFileDeletions();
        } catch (NoSuchMethodError older) {
            try {
                RocksDB.class.getMethod("enableFileDeletions", boolean.class).invoke(rocks, false);
            } catch (ReflectiveOperationException e) {
                throw new IOException("RocksDB cannot resume deleting its old files", e);
            }
        }
    }
}
